import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SirenAlert } from '../../../../core/notifications/siren-state.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { RelayOutput } from '../../../../services/notifier/sirens/relay-output.ts';
import { SirenDriver } from '../../../../services/notifier/sirens/siren-driver.ts';
import { SirenLog } from '../../../../services/notifier/sirens/siren-log.ts';
import type { SirenDemand } from '../../../../services/notifier/sirens/siren-output.ts';
import { channelOf } from '../../../support/channels/senders.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';

useFixedDate();

const CHANNEL = channelOf({ kind: 'webhook', preset: 'shelly', url: 'https://siren.example' });
const ACCEPTED: Sent = { ok: true };
const REFUSED = { ...sendFailure('500', 'channel'), isAtConnect: true };
/** Longer than the relay's own timer. */
const AFTER_TIMER_MS = 120_000;

const demandOf = (alerts: readonly SirenAlert[]): SirenDemand => ({
  channel: CHANNEL,
  routes: [{ id: 'town', name: 'Town', alerts }],
});

test("a siren's stop is recorded only when its relay confirms it, even after the relay's timer has run out", async () => {
  const recorded: string[] = [];
  const record = (_alertId: string, name: string) => void recorded.push(name);
  let reply: Sent = ACCEPTED;
  let elapsedMs = 0;
  const answer = () => Promise.resolve(reply);
  const output = new RelayOutput({ switch: answer, check: answer }, () => Date.now() + elapsedMs);
  const earthquake: SirenAlert = {
    id: 'earthquake',
    status: 'Actual',
    severity: 'Severe',
    isEarthquake: true,
    isDrill: false,
    endsMs: Date.now() + 600_000,
    rank: [1],
  };
  const log = new SirenLog('siren', { set: record, setOnce: record });
  const driver = new SirenDriver(demandOf([earthquake]), output, log);
  await driver.flush();

  reply = REFUSED;
  await output.apply([], true);
  elapsedMs = AFTER_TIMER_MS;
  driver.update(demandOf([]));
  await driver.check();
  assert.deepEqual(recorded, ['siren-due|siren', 'siren-on|siren']);

  reply = ACCEPTED;
  await driver.flush();
  assert.equal(recorded.at(-1), 'siren-off|siren');
});
