import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diffFields, getAtPath, mergeRuleDrafts, withValueAtPath } from '../../../console/pages/rule/definition.ts';
import { ruleIdOfTitle, withUniqueRuleIds } from '../../../console/pages/rules/unique-ids.ts';
import { ruleIdSchema } from '../../../core/detection/rules/rule-parts.ts';

const RULE = { id: 'too-warm', limit: 8, scope: { metrics: ['t'], zones: ['a'] }, levels: [] };

test('a member is read and changed wherever it is, and the others stay as they are', () => {
  assert.equal(getAtPath(RULE, 'scope/metrics/0'), 't');
  assert.equal(getAtPath(RULE, 'cap/event'), undefined);
  assert.deepEqual(withValueAtPath(RULE, 'scope/zones', undefined).scope, { metrics: ['t'] });
  assert.deepEqual(withValueAtPath(RULE, 'cap/event', 'Heat').cap, { event: 'Heat' });
  assert.deepEqual(Object.keys(withValueAtPath(RULE, 'limit', 9)), Object.keys(RULE));
});

test('a difference names the member; the order of members is none', () => {
  assert.deepEqual(diffFields(RULE, { ...RULE, limit: 9, scope: { zones: ['b'], metrics: ['t'] } }), [
    { path: 'limit', before: 8, after: 9 },
    { path: 'scope/zones', before: ['a'], after: ['b'] },
  ]);
  assert.deepEqual(diffFields(RULE, { levels: [], scope: RULE.scope, limit: 8, id: 'too-warm' }), []);
});

test('what was typed is kept on top of what somebody else has saved', () => {
  const mine = { ...RULE, limit: 9 };
  const theirs = { ...RULE, headline: 'Hot', limit: 7, levels: [{ severity: 'Extreme' }] };
  assert.deepEqual(mergeRuleDrafts(RULE, mine, theirs), { ...theirs, limit: 9 });
});

test('rules of a template get ids that nobody has, and still belong together', () => {
  const template = [{ id: 'shaking' }, { id: 'earthquake', triggers: ['shaking'] }];
  assert.deepEqual(withUniqueRuleIds(template, new Set(['earthquake'])), [
    { id: 'shaking' },
    { id: 'earthquake-2', triggers: ['shaking'] },
  ]);
  assert.deepEqual(withUniqueRuleIds(template, new Set(['shaking', 'shaking-2']))[1], {
    id: 'earthquake',
    triggers: ['shaking-3'],
  });
});

test('any title gives a valid id that no other rule has', () => {
  const long = 'A very long title, '.repeat(8);
  const titles = ['Too humid', 'Too humid!', 'Cámara fría', '高温', long, long];
  const idsIn = (zone?: string) =>
    withUniqueRuleIds(
      titles.map((headline, id) => ({ id, headline })),
      new Set(['camara-fria']),
      ({ headline }) => ruleIdOfTitle(String(headline), zone),
    ).map(({ id }) => ruleIdSchema.parse(id));
  assert.deepEqual(idsIn().slice(0, 4), ['too-humid', 'too-humid-2', 'camara-fria-2', 'unnamed']);
  assert.equal(new Set(idsIn('z'.repeat(64))).size, titles.length);
});
