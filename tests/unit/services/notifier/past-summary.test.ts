import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toMessageText } from '../../../../services/notifier/channels/message-text.ts';
import { compose, track } from '../../../support/composed-alert.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';

useFixedDate();

async function composePast(value: number, limit: number, agoS: number) {
  const evidence = { rule_version: 1, limit, readings: [{ device: 'meter', metric: 'v', time_us: 0, value }] };
  const alert = track({ evidence, past: true, agoS }, { kind: 'cleared', agoS: agoS - 60 });
  const peak = { metric: 'v', value, at_ms: alert.beganMs };
  const excursion = { version: 2, started_ms: alert.beganMs, ended_ms: alert.latest.atMs, is_boolean: false, peak };
  return await compose(alert, { reason: 'missed', excursion });
}

test('each past alert in a summary has its start and its peak', async () => {
  const high = await composePast(260, 253, 7200);
  const low = await composePast(190, 207, 3600);
  const { text } = toMessageText({ ...high.message, contents: [high.content, low.content] });
  const [first = '', second = ''] = text.split('\n');
  assert.ok(first.includes(high.content.began) && second.includes(low.content.began), text);
  assert.match(first, /260 V.+above 253 V/);
  assert.match(second, /190 V.+below 207 V/);
});
