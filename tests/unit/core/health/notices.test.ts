import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_NOTICES, stepNotices } from '../../../../core/health/notices.ts';

/** One character per check: `.` healthy, `?` unknown, a letter for a problem. Returns each notice with its check. */
function noticesOf(checks: string, reachableFrom = 0): string[] {
  let state = NO_NOTICES;
  return checks.split('').flatMap((check, index) => {
    const step = stepNotices(state, /[a-z]/.test(check) ? [check] : [], check !== '?');
    const sent = index >= reachableFrom ? step.notice : undefined;
    ({ state } = sent ?? step);
    return sent === undefined ? [] : [`${sent.kind} ${index}`];
  });
}

const clear = (checks: number): string => '.'.repeat(checks);

test('a blip is not reported; a lasting problem is reported once, and so is its end', () => {
  assert.deepEqual(noticesOf('aa.aa.bb.'), []);
  assert.deepEqual(noticesOf(`${'a'.repeat(100)}${clear(100)}`), ['degraded 2', 'recovered 111']);
});

test('a fault that comes and goes all day is two incidents, not hundreds', () => {
  const kinds = noticesOf(`aaaa${clear(20)}`.repeat(360) + clear(200)).map((notice) => notice.split(' ')[0]);
  assert.deepEqual(kinds, ['degraded', 'recovered', 'degraded', 'recovered']);
});

test('another problem during an incident is reported too, five minutes after the last notice', () => {
  assert.deepEqual(noticesOf(`aaa${'b'.repeat(100)}`), ['degraded 2', 'degraded 32']);
});

test('unknown is no recovery', () => {
  assert.deepEqual(noticesOf(`aaa${'?'.repeat(100)}`), ['degraded 2']);
});

test('a notice that reaches nobody is tried again, and no recovery follows one that never arrived', () => {
  assert.deepEqual(noticesOf('a'.repeat(10), 7), ['degraded 7']);
  assert.deepEqual(noticesOf(`aaaa${clear(50)}`, 7), []);
});
