import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideTokenRotation, type RefreshTokenState } from '../../../../core/access/refresh-rotation.ts';

const start: RefreshTokenState = { generation: 0, replacedAtMs: [] };

function rotate(state: RefreshTokenState, nowMs: number): RefreshTokenState {
  const decision = decideTokenRotation(state, state.generation, nowMs);
  assert.ok(decision.kind === 'rotated');
  return decision.state;
}

test('the newest token is replaced by the next one', () => {
  assert.deepEqual(decideTokenRotation(start, 0, 1000), {
    kind: 'rotated',
    state: { generation: 1, replacedAtMs: [1000] },
  });
});

test('a replaced token is good for 30 s, and then a sign of theft', () => {
  const state = rotate(start, 1000);
  assert.equal(decideTokenRotation(state, 0, 1000).kind, 'repeated');
  assert.equal(decideTokenRotation(state, 0, 31_000).kind, 'repeated');
  assert.equal(decideTokenRotation(state, 0, 31_001).kind, 'stolen');
});

test('each token has its own 30 s when several are replaced shortly after each other', () => {
  let state = start;
  for (const at of [0, 10_000, 20_000]) state = rotate(state, at);
  assert.equal(decideTokenRotation(state, 0, 30_000).kind, 'repeated');
  assert.equal(decideTokenRotation(state, 0, 30_001).kind, 'stolen');
  assert.equal(decideTokenRotation(state, 1, 30_001).kind, 'repeated');
  assert.equal(decideTokenRotation(state, 2, 50_001).kind, 'stolen');
});

test('fifty rotations in a moment keep all their tokens good, and later ones forget them', () => {
  let state = start;
  for (let at = 0; at < 50; at += 1) state = rotate(state, at);
  for (let used = 0; used < 50; used += 1)
    assert.equal(decideTokenRotation(state, used, 60).kind, 'repeated', `${used}`);
  assert.deepEqual(rotate(state, 60_000).replacedAtMs, [60_000]);
});

test('a token that was never given out is a sign of theft', () => {
  assert.equal(decideTokenRotation(rotate(start, 0), 2, 0).kind, 'stolen');
  assert.equal(decideTokenRotation(start, -1, 0).kind, 'stolen');
});

test("a clock that is set back takes nobody's session", () => {
  const state = rotate(start, 3_600_000);
  assert.equal(decideTokenRotation(state, 0, 1000).kind, 'repeated');
});

test('a rotation in the last moment of the 30 s does not cut them short', () => {
  const state = rotate(rotate(start, 0), 30_000);
  assert.equal(decideTokenRotation(state, 0, 30_000).kind, 'repeated');
});

test('a session that is refreshed without a pause does not grow without end', () => {
  let state = start;
  for (let at = 0; at < 100; at += 1) state = rotate(state, at);
  assert.equal(state.replacedAtMs.length, 64);
});
