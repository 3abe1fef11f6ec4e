import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideOperatorTransition, decideTransition, type AlertState } from '../../../../core/alerts/alert-state.ts';
import { serialiseAlertState, parseAlertState } from '../../../../contracts/redis/alert-state.ts';

const identity = { rule: 'r', subject: 'dev-1' };
const at = (entryMs: number, entrySeq = 0, index = 0) => ({ entryMs, entrySeq, index });

function follow(steps: readonly (readonly [Parameters<typeof decideTransition>[2], ReturnType<typeof at>])[]) {
  let state: AlertState | undefined;
  return steps.map(([kind, cause]) => {
    const next = decideTransition(identity, state, kind, cause);
    state = next?.state ?? state;
    return next?.version;
  });
}

test('versions count within a life, and a new life begins at 1', () => {
  assert.deepEqual(
    follow([
      ['raised', at(1)],
      ['updated', at(2)],
      ['cleared', at(3)],
      ['raised', at(4)],
    ]),
    [1, 2, 3, 1],
  );
});

test('a cause that was used already has no effect, so that reading the log again raises nothing twice', () => {
  assert.deepEqual(
    follow([
      ['raised', at(1)],
      ['cleared', at(1, 0, 7)],
      ['raised', at(1)],
      ['cleared', at(1, 0, 7)],
      ['raised', at(1, 1)],
    ]),
    [1, 2, undefined, undefined, 1],
  );
});

test('a transition that cannot follow is refused', () => {
  assert.deepEqual(
    follow([
      ['cleared', at(1)],
      ['raised', at(2)],
      ['raised', at(3)],
      ['cancelled', at(4)],
      ['updated', at(5)],
    ]),
    [undefined, 1, undefined, 2, undefined],
  );
});

test('the same cause names the same alert, another one names another', () => {
  const first = decideTransition(identity, undefined, 'raised', at(1));
  assert.equal(decideTransition(identity, undefined, 'raised', at(1))?.alertId, first?.alertId);
  assert.notEqual(decideTransition(identity, undefined, 'raised', at(2))?.alertId, first?.alertId);
  assert.match(first?.alertId ?? '', /^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
});

test('causes have the order of the log: by time, then by number, then by place in the entry', () => {
  const after = (before: ReturnType<typeof at>, cause: ReturnType<typeof at>) => {
    const state = decideTransition(identity, undefined, 'raised', before)?.state;
    return decideTransition(identity, state, 'cleared', cause) !== undefined;
  };
  assert.equal(after(at(2, 0, 0), at(1, 9, 9)), false);
  assert.equal(after(at(1, 2, 0), at(1, 1, 9)), false);
  assert.equal(after(at(1, 1, 2), at(1, 1, 2)), false);
  assert.equal(after(at(1, 1, 2), at(1, 1, 3)), true);
  assert.equal(after(at(1, 1, 2), at(1, 2, 0)), true);
  assert.equal(after(at(1, 1, 2), at(2, 0, 0)), true);
});

test('an operator updates or cancels what is active, under the cause that it had, and nothing else', () => {
  const raised = decideTransition(identity, undefined, 'raised', at(1))?.state;
  assert.ok(raised !== undefined);
  const { alertId, cause } = raised;
  const updated = decideOperatorTransition(raised, 'updated');
  assert.ok(updated !== undefined);
  assert.deepEqual(updated, { alertId, version: 2, state: { alertId, version: 2, active: true, cause } });
  const cancelled = decideOperatorTransition(updated.state, 'cancelled');
  assert.ok(cancelled !== undefined);
  assert.deepEqual(cancelled, {
    alertId,
    version: 3,
    state: { alertId, version: 3, active: false, cancelled: true, cause },
  });
  assert.equal(decideOperatorTransition(cancelled.state, 'updated'), undefined);
  assert.equal(decideOperatorTransition(undefined, 'cancelled'), undefined);
});

test('the state after a transition has its version, its cause and whether it is active', () => {
  const raised = decideTransition(identity, undefined, 'raised', at(1, 2, 3));
  assert.ok(raised !== undefined);
  const { alertId } = raised;
  assert.deepEqual(raised.state, { alertId, version: 1, active: true, cause: at(1, 2, 3) });
  for (const [kind, active] of [
    ['updated', true],
    ['cleared', false],
    ['cancelled', false],
  ] as const) {
    const next = decideTransition(identity, raised.state, kind, at(2));
    assert.deepEqual(next, { alertId, version: 2, state: { alertId, version: 2, active, cause: at(2) } });
  }
});

test('the state survives being written and read', () => {
  const state = decideTransition(identity, undefined, 'raised', at(1, 2, 3))?.state;
  assert.ok(state !== undefined);
  assert.deepEqual(parseAlertState(serialiseAlertState(state)), state);
});
