import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { mistakesOf } from '../../../../core/detection/rule-mistakes.ts';
import { RULE_TEMPLATES } from '../../../../core/detection/rule-templates.ts';
import { ruleSchema, type Rule } from '../../../../core/detection/rule.ts';

const rulesOf = (definitions: readonly object[]): readonly Rule[] =>
  definitions.map((definition) => ruleSchema.parse({ ...definition, version: 1 }));

for (const { id, rules } of RULE_TEMPLATES) {
  test(`the template ${id} can be applied as it is`, () => {
    const parsed = rulesOf(rules);
    assert.deepEqual(parsed.flatMap(mistakesOf), []);
    const triggers = parsed.flatMap((rule) => (rule.kind === 'quorum' ? rule.triggers : []));
    const emitting = parsed.flatMap((rule) => (rule.kind !== 'quorum' && rule.emits === 'trigger' ? [rule.id] : []));
    assert.deepEqual(triggers, emitting);
  });
}

for (const id of ['earthquake-sparse', 'earthquake-dense']) {
  test(`${id} is what the benches run earthquakes through`, () => {
    const measured = JSON.parse(readFileSync(`deploy/rules/${id}.json`, 'utf8')) as readonly object[];
    const template = RULE_TEMPLATES.find((each) => each.id === id);
    assert.deepEqual(rulesOf(template?.rules ?? []), rulesOf(measured));
  });
}

test('each template has an id, a name and a rule', () => {
  for (const { id, name, rules } of RULE_TEMPLATES) assert.ok(id !== '' && name !== '' && rules.length > 0, id);
});
