import { PresenceHashParser } from '../../../contracts/redis/presence.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { isPresent } from '../../../core/detection/quorum/presence.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { pace } from '../../../testbed/load/timing.ts';
import { NONE } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { median, round } from '../../../testbed/report/statistics.ts';
import { SeedLinkServer } from '../../../testbed/seismic/seedlink-server.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { FdsnServer } from '../../../testbed/seismic/fdsn-server.ts';
import { GatewaySite } from '../../../testbed/stack/gateway-site.ts';
import { loadBenchIngestConfig } from '../../bench/bench-stack.ts';
import { referenceSignatures } from '../../bench/calibration.ts';
import type { GatewayStage } from '../../bench/gateway/gateway-stage.ts';
import { readCpuMs, readResidentBytes } from '../../bench/process-cost.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { waitForPendingWork } from '../../chaos/audit/backlog.ts';
import { auditFeed, type LogEntry } from './audit-feed.ts';
import { checkDrain, drainLimitMs, MAX_LIVE_DELAY_MS } from './bursts.ts';
import { CHANNELS, COUNTS_PER_M_S2, planStation, RATE_HZ, type Delivery } from './plan-feed.ts';

/** The silence after which the client reconnects, and time to catch up. The stations are rightly offline meanwhile. */
const OUTAGE_S = { from: 40, to: 100 };

/** Every 40 s the server pauses for 4 s, and later drops the connection. In the full run it also goes silent once. */
export async function runSeedLinkStress(stage: GatewayStage, isQuick: boolean): Promise<Report> {
  const [count, seconds] = isQuick ? [20, 60] : [200, 300];
  const { stop, stores } = stage;
  const { redis } = stores;
  const { shardCount } = loadBenchIngestConfig();
  const indexes = Array.from({ length: count }, (_, index) => index);
  await using fdsn = await new FdsnServer().start();
  fdsn.channels = indexes.flatMap((index) =>
    Object.values(CHANNELS).map((code) => ({
      id: `XX.S${index}..${code}`,
      lat: 16 + (index % 15) / 10,
      lon: index / 150,
      rateHz: RATE_HZ,
      sensitivity: COUNTS_PER_M_S2,
    })),
  );
  await using server = await SeedLinkServer.start(fdsn.channels.map(({ id }) => id));
  const args = [
    '--seedlink',
    server.address,
    '--fdsn',
    fdsn.url,
    '--stations',
    'XX.*',
    '--ingest-url',
    stage.ingestUrl,
  ];
  await using site = await GatewaySite.open(stage, 'feed', args);
  valueOf(await setGatewayTrust(stores, ADMIN, site.id, true));
  await site.adopt(
    indexes.map((index) => ({ sensor: `XX.S${index}`, device: `s${index}` })),
    () => Promise.resolve(),
  );
  // Leaves time to make the records.
  const startMs = Date.now() + 5000 + count * 100;
  const stations = indexes.map((index) => planStation(index, startMs, seconds));
  const queue = stations
    .flatMap(({ axes }) => axes.flatMap(({ deliveries }) => deliveries.filter(({ dueMs }) => dueMs < Infinity)))
    .flatMap((each, index) => (index % 30 === 0 ? [each, { ...each, dueMs: each.dueMs + 1000 }] : each))
    .sort((a, b) => b.dueMs - a.dueMs);
  const second = (): number => Math.floor((Date.now() - startMs) / 1000);
  const isOutage = (): boolean => !isQuick && second() >= OUTAGE_S.from && second() < OUTAGE_S.to;
  const isRunning = (): boolean => second() < seconds + 15;

  async function play(): Promise<void> {
    const unsent: Delivery[] = [];
    let last = -Infinity;
    for await (const _ of pace({ everyMs: 10, stop })) {
      const [nowMs, now] = [Date.now(), second()];
      if (!isRunning()) return;
      if (now > last && now % 40 === 30 && !isOutage()) server.disconnect();
      if (now > last && now === OUTAGE_S.from && !isQuick) server.stall();
      last = now;
      if (now % 40 >= 20 && now % 40 < 24) continue;
      for (let next = queue.at(-1); next !== undefined && next.dueMs <= nowMs; next = queue.at(-1)) {
        const dueS = ((next.dueMs - startMs) / 1000) % 40;
        next.isHeldBack = server.subscribed < count || (dueS >= 20 && dueS < 24);
        server.publish(next.record);
        unsent.push(next);
        queue.pop();
      }
      // Without a client, records wait in the server until it resumes.
      if (server.subscribed === count) for (const each of unsent.splice(0)) each.sentMs = nowMs;
    }
  }

  const { pid } = site.running;
  const log: LogEntry[] = [];
  const memoryMb: number[] = [];
  let flaps = 0;
  async function watch(): Promise<void> {
    const keys = Array.from({ length: shardCount }, (_, shard) => redisKeys.readings(shard));
    const cursors = new Map(keys.map((key) => [key, '0']));
    let online: readonly string[] = [];
    for await (const _ of pace({ everyMs: 500, stop })) {
      if (!isRunning()) return;
      for (const [key, entries] of (await redis.xread('STREAMS', ...keys, ...cursors.values())) ?? []) {
        log.push(...entries);
        cursors.set(key, entries.at(-1)?.[0] ?? '0');
      }
      if (second() < 0 || second() > seconds) continue;
      memoryMb.push(readResidentBytes(pid) / 1e6);
      const now = await readOnline(redis, shardCount);
      if (!isOutage()) flaps += online.filter((device) => !now.includes(device)).length;
      online = isOutage() ? stations.map(({ device }) => device) : now;
    }
  }

  const cpuBeforeMs = readCpuMs(pid);
  await Promise.all([play(), watch()]);
  const quarter = memoryMb.length / 4;
  const [thirdMb, lastMb] = [median(memoryMb.slice(2 * quarter, 3 * quarter)), median(memoryMb.slice(3 * quarter))];
  const cpuMs = readCpuMs(pid) - cpuBeforeMs;
  const { bursts, fields: audited } = auditFeed(stations, log);
  const drainShares = bursts.map((burst) => burst.drainMs / drainLimitMs(burst, stage.calibration));
  const fields = {
    stations: count,
    seconds,
    ...stage.calibration.fields,
    gateway_cpu_s: round(cpuMs / 1000, 1),
    memory_mb: Math.round(lastMb),
    memory_growth_mb: Math.round(lastMb - thirdMb),
    offline_flaps: flaps,
    false_alerts: stage.alerts.length,
    ...audited,
    burst_drain_max_ms: Math.max(...bursts.map(({ drainMs }) => drainMs)),
    burst_drain_percent_of_limit: Math.round(100 * Math.max(...drainShares)),
  };
  const pending = await waitForPendingWork(redis, shardCount, 60_000, stop);
  const maxDelayMs = Math.round(stage.calibration.toMs(referenceSignatures(MAX_LIVE_DELAY_MS)));
  const report = {
    fields,
    problems: pending === undefined ? [] : [pending],
    warnings: bursts.flatMap((burst) => checkDrain(burst, stage.calibration)),
  };
  return reportFields(report, {
    correctness: { lost: NONE, doubled: NONE, offline_flaps: NONE, false_alerts: NONE },
    regression: { gateway_cpu_s: {}, memory_mb: {}, added_delay_p50_ms: {} },
    information: { added_delay_p99_ms: { atMost: maxDelayMs }, memory_growth_mb: { atMost: 15 } },
  });
}

/** The devices that neither the console nor the quorum counts as offline. */
async function readOnline(redis: Redis, shardCount: number): Promise<string[]> {
  const nowUs = Date.now() * 1000;
  const fleet = await new PresenceReader(redis).read();
  const online = [...fleet.online, ...fleet.late];
  const hashes = await Promise.all(
    Array.from({ length: shardCount }, (_, at) => redis.hgetall(redisKeys.presence(at))),
  );
  return hashes
    .flatMap((hash) => [...new PresenceHashParser().read(hash).heard.values()])
    .flatMap((each) => (isPresent(each, nowUs) && online.includes(each.device) ? each.device : []));
}
