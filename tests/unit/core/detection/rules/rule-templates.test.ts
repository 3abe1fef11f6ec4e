import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isEarthquakeRule } from '../../../../../core/alerts/is-earthquake.ts';
import { ruleValidationErrors } from '../../../../../core/detection/rules/rule-validation.ts';
import { RULE_TEMPLATES } from '../../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';

const rulesOf = (definitions: readonly object[]): readonly Rule[] =>
  definitions.map((definition) => ruleSchema.parse({ ...definition, version: 1 }));

for (const { id, rules } of RULE_TEMPLATES) {
  test(`the template ${id} can be applied as it is`, () => {
    const parsed = rulesOf(rules);
    assert.deepEqual(parsed.flatMap(ruleValidationErrors), []);
    const triggers = parsed.flatMap((rule) => (rule.kind === 'quorum' ? rule.triggers : []));
    const emitting = parsed.flatMap((rule) => (rule.kind !== 'quorum' && rule.emits === 'trigger' ? [rule.id] : []));
    assert.deepEqual(triggers, emitting);
  });
}

for (const id of ['earthquake', 'earthquake-sparse', 'earthquake-dense']) {
  test(`${id} is what the benches run earthquakes through`, () => {
    const measured = JSON.parse(readFileSync(`deploy/rules/${id}.json`, 'utf8')) as readonly object[];
    const template = RULE_TEMPLATES.find((each) => each.id === id);
    assert.deepEqual(rulesOf(template?.rules ?? []), rulesOf(measured));
  });
}

test('every shipped earthquake rule detects strong motion and sets its severity from the estimate', () => {
  const files = readdirSync('deploy/rules').map((name) => `deploy/rules/${name}`);
  for (const file of files) {
    const quorums = rulesOf(JSON.parse(readFileSync(file, 'utf8')) as object[]).filter(({ kind }) => kind === 'quorum');
    assert.ok(
      quorums.length > 0 && quorums.every((rule) => 'strong_motion' in rule && 'intensity_levels' in rule),
      file,
    );
  }
});

test('one earthquake template is offered, and the earlier ones point to it', () => {
  const earthquakes = RULE_TEMPLATES.filter(({ rules }) => rulesOf(rules).some(isEarthquakeRule));
  assert.deepEqual(
    earthquakes.map(({ id, superseded_by: successor }) => [id, successor]),
    [
      ['earthquake', undefined],
      ['earthquake-sparse', 'earthquake'],
      ['earthquake-dense', 'earthquake'],
    ],
  );
});

test('each template has an id, a name and a rule', () => {
  for (const { id, name, rules } of RULE_TEMPLATES) assert.ok(id !== '' && name !== '' && rules.length > 0, id);
});
