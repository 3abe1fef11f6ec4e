import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import pg from 'pg';
import { SERVICES, type ServiceDescriptor, type ServiceName } from '../../contracts/services.ts';
import type { AlertMessage } from '../../contracts/alerts/alert-stream.ts';
import { distanceM } from '../../core/geo/position.ts';
import { AlertListener } from '../../runtime/terminal/alert-listener.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { assertNoStack, assertNothingUnusual } from '../support/assert-nothing-unusual.ts';
import { shakenDeviceRule } from '../support/detecting.ts';
import { eventually } from '../support/eventually.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { startProgram } from '../support/process.ts';
import { loadTruth, recordedReadings, writeExcerpt } from '../support/recorded-quake.ts';
import { startFleet } from '../support/simulated-fleet.ts';
import { openExpected, type ExpectedReadings } from '../support/stored-as-expected.ts';
import { assertStoredOnce } from '../support/stored-once.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

const DEVICES = 20;
const RATE = 2;
const DURATION_S = 9;
const READINGS = DEVICES * RATE * DURATION_S * 3 * 10;
const REPLAY_SPEED = 20;
/** Weaker shaking than the limit of the rule was felt farther away. */
const FELT_WITHIN_M = 50_000;

let platform: TestPlatform;
let expected: ExpectedReadings;
before(async () => {
  platform = await startPlatform();
  expected = await openExpected(platform.stores.databaseUrl);
  await platform.register((registry) => registry.applyRules([shakenDeviceRule()]));
});
after(async () => {
  await expected[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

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

test('a quake that a signed fleet feels is stored reading by reading and reaches a subscriber as alerts', async () => {
  const frames: AlertMessage[] = [];
  await using client = new AlertListener(platform.alertsUrl, (frame) => frames.push(frame));
  await client.open(platform.createAlertToken);

  const args = ['--devices', String(DEVICES), '--rate', String(RATE), '--duration', String(DURATION_S)];
  await using fleet = await startFleet(platform, [...args, '--scenario', 'quake', '--quake-after', '1']);
  const outcome = await fleet.outcome();
  await assertStoredOnce(expected, fleet, outcome);
  assert.equal(outcome.summary.packs_accepted, DEVICES * RATE * DURATION_S);
  assert.equal(outcome.summary.accepted, READINGS);
  assert.deepEqual(outcome.summary.sent_again, {});
  assertNothingUnusual('firmware-sim', outcome.lines);

  const raised = frames.filter(({ kind }) => kind === 'raised');
  assert.ok(raised.length > DEVICES / 2, `${raised.length} of ${DEVICES} devices raised an alert`);
  assert.equal(new Set(raised.map(({ subject }) => subject)).size, raised.length);
  for (const { evidence, subject } of raised) {
    const [cause] = evidence.readings;
    assert.ok(cause?.device === subject && Math.abs(cause.value) > (evidence.limit ?? Infinity));
  }
  await eventually(async () => {
    const stored = await loadStoredTransitions(platform.stores.databaseUrl);
    assert.deepEqual(stored, frames.map(deliveredTransition));
  });

  for (const service of DATA_PLANE_SERVICES)
    assertNothingUnusual(service, platform.service(service).running.lastLines(Infinity));
});

test('a recorded quake is stored as it was recorded, and raises alerts only near it and after it', async () => {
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
});

test('the command registers the devices of attackers too, and what is replayed is not stored again', async () => {
  const args = ['--devices', '5', '--duration', '3', '--encoding', 'cose', '--attack', 'replay'];
  await using fleet = await startFleet(platform, args);
  const outcome = await fleet.outcome();
  await assertStoredOnce(expected, fleet, outcome);
  assert.ok((outcome.summary.by_code['replay-detected'] ?? 0) > 0);
});

interface PortCase {
  readonly service: ServiceName;
  readonly variable: string;
  readonly other?: string;
}

const services = Object.values<ServiceDescriptor>(SERVICES).filter(({ name }) => DATA_PLANE_SERVICES.includes(name));
const PORTS = services.flatMap(({ name: service, settingsPrefix, port }): PortCase[] => {
  const [variable, admin] = [`${settingsPrefix}PORT`, `${settingsPrefix}ADMIN_PORT`];
  return port === undefined
    ? [{ service, variable: admin }]
    : [
        { service, variable, other: admin },
        { service, variable: admin, other: variable },
      ];
});

for (const { service, variable, other } of PORTS) {
  test(`a second ${service} on the same ${variable} is refused with an error that names port and variable`, async () => {
    const settings = platform.settingsOf(service);
    const ownPort = other === undefined ? {} : { [other]: String(await findFreePort()) };
    await using second = await startProgram(`services/${service}/main.js`, [], { ...settings, ...ownPort });
    const status = await second.running.exited;
    assert.deepEqual(status, { code: 1, signal: null });
    const lines = second.running.lastLines(Infinity);
    const refusal = lines.find((line) => line.includes('"level":60')) ?? '';
    assert.match(refusal, new RegExp(`\\b${settings[variable] ?? 'no port'}\\b`));
    assert.match(refusal, new RegExp(`\\b${variable}\\b`));
    assertNoStack(service, lines);
    assert.equal((await fetch(`${platform.service(service).adminUrl}/readyz`)).status, 200);
  });
}
