import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stateOfQuestion } from '../../../../services/notifier/replies/question-state.ts';
import type { Question } from '../../../../services/notifier/replies/questions.ts';
import { transitionRequest } from '../../../../testbed/alerts/alert-requests.ts';

test("a phone that has lost an alert's site is not told of its acknowledgement and note", () => {
  const answer = { zones: ['north'], actor: 'operator:ben', acknowledged_by: 'ben', note: 'Moving stock' };
  const transition = {
    ...transitionRequest('updated', 1, answer).transition,
    alert_id: 'a',
    version: 2,
    decided_us: 0,
  };
  const records = new Map([['a', { transition }]]) as unknown as Parameters<typeof stateOfQuestion>[1]['records'];
  const question = { subjects: [{ id: 'a', about: transition.subject }], askedMs: 0 } as unknown as Question;
  const stateFor = (rights: string[] | null) =>
    stateOfQuestion(question, { records, outages: [], zones: null, rights }, 0);
  for (const rights of [null, ['north']]) assert.partialDeepStrictEqual(stateFor(rights), { note: 'Moving stock' });
  assert.equal(stateFor(['south']), 'over');
});
