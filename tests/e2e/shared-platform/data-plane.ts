/** Each function audits the whole database, so nothing but what `expected` knows of may have been stored before. */
import assert from 'node:assert/strict';
import pg from 'pg';
import type { AlertMessage } from '../../../contracts/alerts/alert-stream.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { AlertListener } from '../../../runtime/terminal/alert-listener.ts';
import { assertNothingUnusual } from '../../support/assert-nothing-unusual.ts';
import { readTransitions, shakenDeviceRule } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import type { TestPlatform } from '../../support/platform.ts';
import { loadTruth, recordedReadings, writeExcerpt } from '../../support/recorded-quake.ts';
import { startFleet } from '../../support/simulated-fleet.ts';
import type { ExpectedReadings } from '../../support/stored-as-expected.ts';
import { assertStoredOnce } from '../../support/stored-once.ts';
import { untilDetected } from '../../support/worker-progress.ts';
import { withRedis } from '../../../testbed/stack/clients.ts';
import { DATA_PLANE_SERVICES } from '../../../testbed/stack/data-plane.ts';

const DEVICES = 20;
const RATE = 2;
/** Ten samples on three axes. */
const READINGS_PER_PACK = 30;
const SHAKEN_WITHIN_MS = 60_000;
const REPLAY_SPEED = 20;
/** Weaker shaking than the limit of the rule was felt farther away. */
const FELT_WITHIN_M = 50_000;

interface DeliveredTransition {
  readonly cursor: string;
  readonly alert_id: string;
  readonly version: number;
  readonly kind: string;
  readonly subject: string;
  readonly lon: number | undefined;
  readonly lat: number | undefined;
}

/** In the order of their cursors, as a subscriber gets them. */
async function loadStoredTransitions(databaseUrl: string): Promise<readonly DeliveredTransition[]> {
  const client = new pg.Client({ connectionString: databaseUrl });
  await client.connect();
  try {
    const { rows } = await client.query<DeliveredTransition>(
      `SELECT cursor, alert_id, t.version, kind, subject,
              ST_X(position::geometry) AS lon, ST_Y(position::geometry) AS lat
         FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
        ORDER BY split_part(cursor, '-', 1)::bigint, split_part(cursor, '-', 2)::bigint`,
    );
    return rows;
  } finally {
    await client.end();
  }
}

const deliveredTransition = ({ cursor, alert_id, version, kind, subject, position }: AlertMessage) => ({
  cursor,
  alert_id,
  version,
  kind,
  subject,
  lon: position?.lon,
  lat: position?.lat,
});

export async function feelQuake(platform: TestPlatform, expected: ExpectedReadings): Promise<void> {
  await platform.register((registry) => registry.applyRules([shakenDeviceRule()]));
  const frames: AlertMessage[] = [];
  await using client = new AlertListener(platform.alertsUrl, (frame) => frames.push(frame));
  await client.open(platform.createAlertToken);

  const args = ['--devices', String(DEVICES), '--rate', String(RATE), '--duration', '0'];
  await using fleet = await startFleet(platform, [...args, '--scenario', 'quake', '--quake-after', '1']);
  const listRaised = () => frames.filter(({ kind }) => kind === 'raised');
  await eventually(() => {
    const { length } = listRaised();
    assert.ok(length > DEVICES / 2, `${length} of ${DEVICES} devices raised an alert`);
  }, SHAKEN_WITHIN_MS);
  const outcome = await fleet.drain();
  await assertStoredOnce(expected, fleet, outcome);
  assert.equal(outcome.summary.packs_accepted, outcome.summary.packs_sent);
  assert.equal(outcome.summary.accepted, outcome.summary.packs_sent * READINGS_PER_PACK);
  assert.deepEqual(outcome.summary.sent_again, {});
  assertNothingUnusual('firmware-sim', outcome.lines);

  // The fleet has stopped in the middle of the quake, so its last packs can still raise alerts.
  const transitions = await withRedis(platform.stores.redisUrl, async (redis) => {
    await untilDetected(redis);
    return await readTransitions(redis);
  });
  await eventually(async () => {
    const stored = await loadStoredTransitions(platform.stores.databaseUrl);
    assert.equal(stored.length, transitions.length);
    assert.deepEqual(stored, frames.map(deliveredTransition));
  });
  const raised = listRaised();
  assert.equal(new Set(raised.map(({ subject }) => subject)).size, raised.length);
  for (const { evidence, subject } of raised) {
    const [cause] = evidence.readings;
    assert.ok(cause?.device === subject && Math.abs(cause.value) > (evidence.limit ?? Infinity));
  }

  for (const service of DATA_PLANE_SERVICES)
    assertNothingUnusual(service, platform.service(service).running.lastLines(Infinity));
}

/** Call it after `feelQuake`, whose rule it needs. */
export async function replayRecordedQuake(platform: TestPlatform, expected: ExpectedReadings): Promise<void> {
  const frames: AlertMessage[] = [];
  await using client = new AlertListener(platform.alertsUrl, (frame) => frames.push(frame));
  await client.open(platform.createAlertToken);

  const recordingPath = writeExcerpt(platform.folder);
  await using fleet = await startFleet(platform, ['--replay', recordingPath, '--speed', String(REPLAY_SPEED)]);
  const { summary, exitCode, lines } = await fleet.outcome();
  assert.equal(exitCode, 0, lines.join('\n'));
  assertNothingUnusual('firmware-sim', lines);
  assert.deepEqual(summary.by_code, {});
  const { replay } = summary;
  assert.ok(replay !== undefined);
  await expected.add(recordedReadings(replay, recordingPath));
  await expected.assertStored(summary.accepted);

  const { originUs, epicentre } = loadTruth();
  const raised = frames.filter(({ kind }) => kind === 'raised');
  assert.ok(raised.length > 0, 'no alert was raised');
  for (const { subject, position, at_us } of raised) {
    assert.ok(position !== null && distanceM(position, epicentre) < FELT_WITHIN_M, `${subject} is far away`);
    const recordedUs: number = replay.origin_us + (at_us - replay.start_us) * replay.speed;
    assert.ok(recordedUs > originUs, `${subject} raised an alert before the quake`);
  }
}

export async function replayRequests(platform: TestPlatform, expected: ExpectedReadings): Promise<void> {
  const args = ['--devices', '5', '--duration', '3', '--encoding', 'cose', '--attack', 'replay'];
  await using fleet = await startFleet(platform, args);
  const outcome = await fleet.outcome();
  await assertStoredOnce(expected, fleet, outcome);
  assert.ok((outcome.summary.by_code['replay-detected'] ?? 0) > 0);
}
