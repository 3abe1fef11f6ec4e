import { generateKeyPairSync, hash, randomBytes, type KeyObject } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseManifest } from '../../../cli/fleet/manifests/register-fleet.ts';
import { readRules } from '../../../cli/rules-file.ts';
import type { RolloutDetails } from '../../../contracts/api/rollouts.ts';
import { formatManifest } from '../../../contracts/protocol/management.ts';
import { startRollout } from '../../../control/fleet/rollouts/change-rollouts.ts';
import { uploadFirmwareImage } from '../../../control/fleet/rollouts/firmware-images.ts';
import { findRollout } from '../../../control/fleet/rollouts/list-rollouts.ts';
import { observeFleet } from '../../../control/fleet/rollouts/observe-fleet.ts';
import { RegistryReader } from '../../../control/system/health/read-registry.ts';
import { publicKeyTextOf, signText } from '../../../platform/crypto/text-signature.ts';
import { readStatuses } from '../../../platform/redis/device-management.ts';
import { readLedger } from '../../../runtime/audit/ledger.ts';
import { runProcess } from '../../../runtime/process/running-process.ts';
import { AlertListener } from '../../../runtime/terminal/alert-listener.ts';
import { ReadingAudit } from '../../../testbed/load/audit-readings.ts';
import { poll, waitUntil } from '../../../testbed/load/timing.ts';
import { NONE } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { programSpec, startProgram } from '../../../testbed/stack/program.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { loadBenchIngestConfig, openBenchStack, startPipeline } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { EARTHQUAKE_RULES_PATH } from '../../bench/detection/replay-recording.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { waitForPendingWork } from '../../chaos/audit/backlog.ts';

const SIMULATOR = 'firmware-sim/main.js';
const STATIONS = 50;
const IMAGE_BYTES = 1_000_000;
const [BAD_VERSION, GOOD_VERSION] = ['1.1.0', '1.2.0'];
const WARM_UP_MS = 60_000;
/** Limit of each phase. Exceeds the time after which a rollout gives up on a silent device. */
const PHASE_MS = 400_000;
/** An alert that comes later than this after the origin time counts as missed. */
const ALERT_WITHIN_MS = 20_000;
/** How long a stopped rollout is watched for further devices. */
const AFTER_STOP_MS = 5000;

/** Rolls out an image that never connects and then a good one, through two jobs processes, with an earthquake halfway. */
export async function runRolloutStress(context: BenchContext): Promise<Report> {
  const { guard, folder, progress, stop } = context;
  const [manifest, ledger] = [join(folder, 'manifest.json'), join(folder, 'ledger.jsonl')];
  const fleet = ['--fleet', join(folder, 'fleet'), '--devices', String(STATIONS), '--scenario', 'quake'];
  await runProcess(programSpec(SIMULATOR, ['manifest', ...fleet, '--out', manifest]), guard);
  await using stack = await openBenchStack(context, { services: ['broadcaster', 'jobs'] });
  await stack.start('jobs', { name: 'jobs-2' });
  const registry = new Registry(stack.database);
  // Rollouts protect only the votes of real stations for a real rule, so these are not registered as an exercise.
  const stations = parseManifest(await readFile(manifest, 'utf8'));
  await registry.registerDevices(stations.map((station) => ({ ...station, status: 'Actual' })));
  const { ingest } = await startPipeline(stack, await registry.applyRules(readRules(EARTHQUAKE_RULES_PATH)), stop);
  const [raisedMs, endedMs]: [number[], number[]] = [[], []];
  await using listener = new AlertListener(`ws://127.0.0.1:${stack.ports.broadcaster}/ws/alerts`, (alert) => {
    if (alert.rule_kind !== 'quorum') return;
    if (alert.kind === 'raised') raisedMs.push(Date.now());
    if (alert.kind === 'cleared' || alert.kind === 'cancelled') endedMs.push(Date.now());
  });
  await listener.open(stack.createAlertToken);

  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const managed = ['--managed', `--firmware-key=${publicKeyTextOf(privateKey)}`, '--ledger', ledger];
  // The scheduled earthquake is put out of reach; SIGUSR2 starts one.
  const args = ['run', '--url', ingest.url, ...fleet, ...managed, '--duration', '0', '--quake-after', '86400'];
  await using simulator = await startProgram(SIMULATOR, args, { guard });
  const patience = { withinMs: PHASE_MS, everyMs: 250, stop };
  const statuses = async () => [...(await readStatuses(stack.redis))].map(([id, { status }]) => ({ id, ...status }));
  // A station that has only just started has no vote to protect.
  const isWarm = await waitUntil(() => haveWarmedUp(stack), { ...patience, withinMs: WARM_UP_MS });
  if (!isWarm) throw simulator.running.failure(`did not bring ${STATIONS} stations online`);

  let largestBatch = 0;
  const follow = (id: string, isReached: (rollout: RolloutDetails) => boolean) => {
    const read = async () => {
      const rollout = valueOf(await findRollout(stack.database, ADMIN, id));
      largestBatch = Math.max(largestBatch, rollout.counts.updating);
      return rollout;
    };
    return poll(read, (rollout) => rollout.state !== 'running' || isReached(rollout), patience);
  };
  progress('rolling out an image that never connects');
  const startedMs = Date.now();
  const badId = await rollOut(stack, privateKey, BAD_VERSION, 'broken');
  await follow(badId, () => false);
  await delay(AFTER_STOP_MS, undefined, { signal: stop });
  const bad = await follow(badId, () => true);
  const reached = new Set(
    [
      ...bad.devices.filter(({ state }) => state !== 'pending'),
      ...(await statuses()).filter(({ firmware, update }) => [firmware, update?.version].includes(BAD_VERSION)),
    ].map(({ id }) => id),
  );

  progress(`that rollout is ${bad.state} (${bad.devices[0]?.reason}); rolling out a good image`);
  const goodMs = Date.now();
  const goodId = await rollOut(stack, privateKey, GOOD_VERSION, 'good');
  // The worst moment: a batch is restarting or warming up, and cannot vote.
  const halfway = await follow(
    goodId,
    ({ counts, devices }) =>
      counts.done + counts.updating >= STATIONS / 2 && devices.some(({ state }) => state === 'verifying'),
  );
  progress(`an earthquake, with ${halfway.counts.done} stations done and ${halfway.counts.updating} updating`);
  const originMs = Date.now();
  simulator.running.signal('SIGUSR2');
  const held = await follow(
    goodId,
    (now) => now.waiting_for === 'earthquake' || Date.now() > originMs + ALERT_WITHIN_MS,
  );
  const waiting = new Set(held.devices.filter(({ state }) => state === 'pending').map(({ id }) => id));
  const isOver = () => endedMs.length === raisedMs.length;
  await follow(goodId, isOver);
  progress(`the alert is over; ${waiting.size} stations were waiting`);
  const resumed = await follow(goodId, ({ counts }) => counts.pending < waiting.size);
  // The subscriber hears of the end a moment after the rollout does.
  const isEarly = (since: string) => Date.parse(since) < (endedMs.at(-1) ?? Infinity) - 1000;
  const early = resumed.devices.filter(
    ({ id, state, since }) => waiting.has(id) && state !== 'pending' && isEarly(since),
  );
  const good = await follow(goodId, () => false);
  const doneMs = Date.now();

  progress(`the rollout is ${good.state}; comparing the acknowledged readings with the database`);
  await simulator.stop();
  const alertMs = raisedMs.find((atMs) => atMs >= originMs && atMs <= originMs + ALERT_WITHIN_MS);
  const fields = {
    updated: (await statuses()).filter(({ firmware, update }) => firmware === GOOD_VERSION && !update).length,
    bad_image_reached: reached.size,
    earthquakes_missed: alertMs === undefined ? 1 : 0,
    ...(await auditLedger(stack, ledger, startedMs, doneMs, stop)),
    paused_during_earthquake: held.waiting_for === 'earthquake' && waiting.size > 0 && early.length === 0,
    updating_at_earthquake: halfway.counts.updating,
    alert_s: alertMs === undefined ? null : round((alertMs - originMs) / 1000, 1),
    false_alerts: raisedMs.filter((atMs) => atMs !== alertMs).length,
    largest_batch: largestBatch,
    bad_rollout_s: Math.round((goodMs - startedMs) / 1000),
    good_rollout_s: Math.round((doneMs - goodMs) / 1000),
  };
  const report = {
    fields,
    problems: [
      ...unless(bad.devices[0]?.reason === 'rolled-back', 'the bad image was not rolled back'),
      ...unless(good.state === 'done', `the good rollout is ${good.waiting_for ?? good.state}`),
      ...unless(fields.paused_during_earthquake, 'the rollout did not pause during the earthquake'),
    ],
  };
  return reportFields(report, {
    correctness: {
      updated: { atLeast: STATIONS },
      acknowledged: { atLeast: 1 },
      bad_image_reached: { atMost: 1 },
      largest_batch: { atMost: good.batch_size },
      earthquakes_missed: NONE,
      lost: NONE,
      false_alerts: NONE,
    },
  });
}

async function haveWarmedUp({ redis }: Stack): Promise<boolean> {
  const { quorums, statuses } = await observeFleet(redis, new RegistryReader(redis));
  return statuses.size === STATIONS && quorums[0]?.voting.size === STATIONS;
}

/** Signs and uploads an image that starts with `header`, and returns the id of its rollout to every station. */
async function rollOut(stack: Stack, key: KeyObject, version: string, header: string): Promise<string> {
  const image = randomBytes(IMAGE_BYTES);
  image.write(header);
  const firmware = { board: 'sim', version };
  const manifest = { ...firmware, size: image.length, sha256: hash('sha256', image) };
  const signature = signText(key, formatManifest(manifest));
  valueOf(await uploadFirmwareImage(stack, ADMIN, { ...manifest, signature }, image));
  const devices = [...(await readStatuses(stack.redis)).keys()];
  return valueOf(await startRollout(stack, ADMIN, { devices, change: { firmware } })).id;
}

/** A station is sending in a second if a reading that it took in that second was acknowledged. */
async function auditLedger(stack: Stack, ledger: string, fromMs: number, toMs: number, stop: AbortSignal) {
  await waitForPendingWork(stack.redis, loadBenchIngestConfig().shardCount, 60_000, stop);
  await using audit = await ReadingAudit.open(stack.urls.directDatabaseUrl);
  await audit.add(readLedger(ledger));
  const { acknowledged, lost } = await audit.compare();
  const { rows } = await audit.client.query<{ stations: number }>(
    `SELECT min(coalesce(stations, 0))::int AS stations FROM generate_series($1::bigint, $2::bigint) AS second
     LEFT JOIN (SELECT floor(extract(epoch FROM time)) AS second, count(DISTINCT device) AS stations
                FROM acknowledged GROUP BY 1) AS sending USING (second)`,
    // The last messages may not cover the final two seconds.
    [Math.ceil(fromMs / 1000), Math.floor(toMs / 1000) - 2],
  );
  return { lost, acknowledged, min_stations_sending: rows[0]?.stations ?? 0 };
}
