/** A busy worker is a few seconds behind, which is too little to count as a backlog. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { createAssociating } from '../../support/associating.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  START_US,
  stationsAt,
} from '../../support/simulated-stations.ts';
import { append, detect, projectNetwork, readLive } from '../../support/worker-earthquakes.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

/** A grid of 18 km, so that the silence of the next stations says much. */
const STATIONS = stationsAt(Array.from({ length: 16 }, (_, n) => [(n % 4) * 18 - 27, Math.floor(n / 4) * 18 - 27]));
const RECORDING = { stations: STATIONS, motions: [quakeAt(atKm(10, -5), 5.5, 22)], untilS: 31 };
const PACKS = packsOf(RECORDING);

/** The packs that arrived in this period, in seconds of the recording. */
const arrived = (fromS: number, untilS: number) =>
  PACKS.filter(({ arrivedUs }) => arrivedUs > START_US + fromS * 1e6 && arrivedUs <= START_US + untilS * 1e6);

/** Sets the clock to this second of the recording, which has been evaluated up to `evaluatedS`. */
async function startAt(stores: WorkerStores, clock: ManualClock, nowS: number, evaluatedS: number) {
  // Whole seconds keep the samples in the same frames.
  clock.advance(-(Date.now() % 1000));
  const shiftUs = Date.now() * 1000 - nowS * 1e6 - START_US;
  await projectNetwork(stores, STATIONS);
  await append(stores, shiftUs, arrived(0, evaluatedS));
  await detect(stores);
  const reader = stores.openRedis('test-associate');
  return { shiftUs, reader, associate: createAssociating({ reader, redis: stores.redis }) };
}

test('seconds of readings that are evaluated shard by shard give the votes and magnitudes of the backtest', async () => {
  await using stores = await openWorkerStores();
  using clock = new ManualClock('Date.now', 'performance.now');
  const { shiftUs, associate } = await startAt(stores, clock, 28, 25);
  await associate.pass(1);
  clock.advance(1000);
  await append(stores, shiftUs, arrived(25, 29));
  for (let next = 0; next < SHARD_COUNT; next += 1) await detect(stores, (shard) => shard === next);
  await associate.pass(1);

  const summarise = (versions: readonly { readonly evidence: Evidence }[]) => {
    const magnitudes = versions.map(({ evidence }) => evidence.shaking?.magnitude ?? NaN);
    return {
      firstVotes: versions[0]?.evidence.readings.map(({ device }) => device),
      first: magnitudes[0] ?? NaN,
      highest: Math.max(...magnitudes),
      last: magnitudes.at(-1) ?? NaN,
    };
  };
  const live = summarise(await readLive(stores));
  const backtest = summarise(alertsOf(RECORDING, earthquakeRules(), arrived(0, 29))[0] ?? []);
  const both = JSON.stringify({ live, backtest });
  assert.deepEqual(live.firstVotes, backtest.firstVotes, both);
  // The posterior is sampled, so magnitudes waver by 0.2.
  for (const name of ['first', 'highest', 'last'] as const)
    assert.ok(Math.abs(live[name] - backtest[name]) < 0.25, both);
});

test('a stall after the triggers were read does not make the stations that triggered meanwhile silent', async (t) => {
  async function versionsAfter(stallS: number) {
    await using stores = await openWorkerStores();
    using clock = new ManualClock('Date.now', 'performance.now');
    const { shiftUs, reader, associate } = await startAt(stores, clock, 27, 27);
    const call = reader.call.bind(reader) as (...given: unknown[]) => Promise<unknown>;
    t.mock.method(reader, 'call', async (...given: unknown[]) => {
      const reply = await call(...given);
      clock.advance(stallS * 1000);
      await append(stores, shiftUs, arrived(27, 27 + stallS));
      await detect(stores);
      return reply;
    });
    await associate.pass(1);
    return (await readLive(stores)).map(({ kind, evidence }) => [kind, evidence.measure, evidence.shaking?.magnitude]);
  }
  const prompt = await versionsAfter(0);
  assert.equal(prompt[0]?.[0], 'raised');
  assert.deepEqual(await versionsAfter(3), prompt);
});
