import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compose, track } from '../../../support/composed-alert.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';

useFixedDate();

test('in a notification, a quorum ends when it is cleared, and any other alert at the time of its reading', async () => {
  const times = { at_us: 1_000_000, decided_us: 90_000_000 };
  for (const [kind, endedMs] of [
    ['quorum', 90_000],
    ['threshold', 1000],
  ] as const) {
    const { content } = await compose(track({ rule_kind: kind }, { kind: 'cleared', ...times }), {});
    assert.equal(content.alert.ended_at, new Date(endedMs).toISOString());
  }
});
