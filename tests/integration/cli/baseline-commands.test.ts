import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { gatewaySyncRequestSchema } from '../../../contracts/protocol/gateway.ts';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { addGateway } from '../../../control/fleet/gateways/change-gateways.ts';
import { enrolGateway, syncGateway } from '../../../control/fleet/gateways/serve-gateway.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { recordStatus } from '../../../platform/redis/device-management.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { runTelltale } from '../../support/command-line.ts';
import { assertKeepsBaseline, BASELINE } from '../../support/compat/baseline.ts';
import { compareCommands, toCommandResult, type CommandResult } from '../../support/compat/compare-commands.ts';
import { fixturePath } from '../../support/compat/fixtures.ts';
import { HEALTHY_STATUS, heardSensor, newGatewaySecret } from '../../support/gateway-client.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { seedOutage } from '../../support/seed-outage.ts';
import { serveEarthquake } from '../../support/served-earthquake.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import type { WorkerStores } from '../../support/worker-stores.ts';

/** The arguments of `telltale`. Each line continues from the state that the ones before it have left. */
const LINES = readFileSync(fixturePath(BASELINE, 'commands.txt'), 'utf8').trim().split('\n');

/** These words of a line stand for the last such value that a command has printed. */
const PRINTED = {
  '{api-key}': /tt_([^_]+)_/,
  '{id}': /"id":"([^"]+)"/,
  '{path}': /"path":"([^"]+)"/,
  '{at}': /"at":"([^"]+)"/,
};

/** These stand for what no command can create. Each is created when a line first names it. */
const CREATED: Readonly<Record<string, (stores: WorkerStores) => Promise<string>>> = {
  '{outage}': (stores) => seedOutage(stores, 'fridge-1', 'kitchen'),
  '{gateway}': async (stores) => {
    const { token } = valueOf(await addGateway(stores, ADMIN, { id: 'dairy' }));
    const id = valueOf(await enrolGateway(stores, { token, secret: newGatewaySecret() }, null));
    const replacement = heardSensor('new-probe', { values: [{ metric: 'temp', value: 39, unit: null }] });
    const inventory = { sensors: [heardSensor('old-probe'), heardSensor('neighbour'), replacement], topics: [] };
    await syncGateway(
      stores,
      id,
      gatewaySyncRequestSchema.parse({ revision: null, status: HEALTHY_STATUS, inventory }),
    );
    return id;
  },
  '{meter}': async ({ database }) => {
    const device = 'meter-1';
    await new Registry(database).registerDevices([new SignedDevice(device).registration()]);
    const readings = [10, 11, 900, 901].map((value, hour) =>
      numberReading('water', (Date.now() - (3.5 - hour) * HOUR_MS) * 1000, value, 'm3'),
    );
    await createReadingsStore(database).store([packOf({ device, readings })]);
    return device;
  },
};

test(`the command lines of ${BASELINE} exit as they did, and print at least the same fields`, async (t) => {
  await using receiver = await new HookReceiver().start();
  receiver.respond = ({ path }) => ({ status: path === TELEMETRY_PATH ? 202 : 204 });
  await using centre = await serveEarthquake();
  await using platform = await openNotifying();
  const { stores, settings } = platform;
  const raised = await platform.tell('raised');
  await platform.untilStored(raised);
  await using _worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  // A health check would find that nothing watches the outage's device, and end the outage.
  await platform.startNotifier({}, { 'check health': HOUR_MS });
  // No command can supply these: a calibration needs a metric, and a rollout needs the device's status.
  await new Registry(stores.database).registerDevices([new SignedDevice('fridge-1').registration()]);
  await stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit)
     VALUES ('fridge-1', 1, 'temperature', 'Cel'), ('fridge-1', 2, 'temprature', 'Cel')`,
  );
  await recordStatus(stores.redis, 'dev-1', { firmware: '1.0.0', board: 'linux', uptime_s: 3600 }, Date.now());

  const values: Record<string, string | undefined> = {
    '{alert}': raised.alert_id,
    '{centre}': centre.url,
    '{receiver}': receiver.url,
  };
  const results: CommandResult[] = [];
  const project = process.cwd();
  await using folder = await mkdtempDisposable(join(tmpdir(), 'telltale-baseline-'));
  await cp(fixturePath(BASELINE, 'files'), folder.path, { recursive: true });
  process.chdir(folder.path);
  try {
    await writeFile('siren.json', (await readFile('siren.json', 'utf8')).replace('{receiver}', receiver.url));
    for (const line of LINES) {
      const words = line.split(' ');
      for (const word of words) values[word] ??= await CREATED[word]?.(stores);
      const args = words.map((word) => values[word] ?? word);
      const run = await runTelltale(args, settings);
      for (const [word, pattern] of Object.entries(PRINTED))
        values[word] = pattern.exec(run.stdout)?.[1] ?? values[word];
      results.push(toCommandResult(line, run));
      // Some lines are meant to fail. The reasons explain a changed exit code, and a new recording needs a look at them.
      if (run.code !== 0) t.diagnostic(`line ${results.length}, ${line}: ${run.stderr.trim()}`);
    }
  } finally {
    process.chdir(project);
  }
  assertKeepsBaseline('command-results', {
    record: () => results,
    compare: (recorded) => {
      assert.equal(recorded.length, LINES.length, 'the recording is of other lines');
      return compareCommands(recorded, results);
    },
  });
});
