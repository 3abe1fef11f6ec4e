import { availableParallelism, loadavg } from 'node:os';
import type { RuleHealthContext } from '../../../core/health/assess.ts';
import { DeliverabilityChecker } from '../../../core/health/delivery.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import type { Finding } from '../../../core/health/finding.ts';
import { withGatewayOutages, type GatewayHealth } from '../../../core/health/gateways.ts';
import type { InstallationState } from '../../../core/health/installation.ts';
import type { LeftOutEntries } from '../../../core/health/left-out-entries.ts';
import { checkMachineLoss } from '../../../core/health/machine-loss.ts';
import { isCausedByBackup } from '../../../core/health/nightly-backups.ts';
import {
  checkSystemHealth,
  capabilityStoppedBy,
  type PipelineState,
  type ProbeResult,
} from '../../../core/health/pipeline.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { createShardProgressReader } from '../../../platform/redis/shard-progress.ts';
import { createBacklogReader } from '../../../platform/redis/stream-backlog.ts';
import type { DatabaseStore } from '../../stores.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { loadDatabaseHealthInputs, type DatabaseHealthInputs, type UnsentReport } from './read-database.ts';
import { readDeviceStates } from './read-device-states.ts';
import { FormulaFaultReader } from './read-formula-faults.ts';
import { readGatewayHealth, type StationDelays } from './read-gateways.ts';
import { LimitMisfitReader } from './read-limit-misfits.ts';
import { readMachineLayout } from './read-machines.ts';
import {
  readInstallationState,
  readPipelineState,
  readProbeResult,
  type PipelineReaders,
} from './read-pipeline-state.ts';
import { RegistryReader } from './read-registry.ts';
import { readRuleStates } from './read-rule-states.ts';
import {
  readProjectedRoutingRows,
  toNotificationRoutingState,
  mergeLiveChannelFailures,
  type NotificationRoutingState,
  type RoutingRows,
} from './read-routing.ts';

/** A store that takes longer than this counts as down. */
const STORE_TIMEOUT_MS = 5000;
/** Stored offsets change slowly, so those of a large fleet are loaded only every few reads. */
const CLOCKS_PER_READ = 2500;
const MACHINES_MAX_AGE_MS = 20_000;
const STATIONS_MAX_AGE_MS = 10_000;
const EMPTY_MODEL = new RuleCoverageAnalyser({ rules: [], unreadableRules: [], devices: [], zones: new Map() });

export interface HealthStores {
  /** Undefined if PostgreSQL is known to be down. */
  readonly database: DatabaseStore['database'] | undefined;
  readonly redis: Redis;
}

export interface HealthSnapshot extends RuleHealthContext {
  /** Undefined while Redis is down. */
  readonly pipeline: PipelineState | undefined;
  readonly probe: ProbeResult | undefined;
  readonly installation: InstallationState;
  /** Undefined while the database is down. */
  readonly isEmbedded?: boolean | undefined;
  readonly unsentReports?: readonly UnsentReport[] | undefined;
  readonly routeAccounts?: DatabaseHealthInputs['routeAccounts'] | undefined;
  readonly leftOutEntries?: LeftOutEntries | undefined;
  /** Empty on a single machine. */
  readonly machineLoss?: readonly Finding[] | undefined;
  readonly routing: NotificationRoutingState | undefined;
  /** Like `states`, but also set during a platform outage, when every device looks offline. */
  readonly lastStates: DeviceStates | undefined;
  readonly clockOffsetsMs: ReadonlyMap<string, number>;
  /** Empty while PostgreSQL is down, because gateways cannot report then. */
  readonly gateways: readonly GatewayHealth[];
}

/** Reads health snapshots. Unchanged parts keep their object identity, so that results cached for them stay valid. */
export class HealthSnapshotReader {
  readonly #stores: HealthStores;
  readonly #registry: RegistryReader;
  readonly #readers: PipelineReaders;
  readonly #alerts: AlertLog;
  readonly #formulas: FormulaFaultReader;
  readonly #misfits = new LimitMisfitReader();
  readonly #stations = new TtlCache<StationDelays>(STATIONS_MAX_AGE_MS);
  /** At most one query is in flight, so that queries do not pile up on a hanging database. */
  #query: Promise<DatabaseHealthInputs | undefined> | undefined;
  #reads = 0;
  #machines: { readonly readMs: number; readonly findings: Promise<readonly Finding[]> } | undefined;
  #model = EMPTY_MODEL;
  #clockOffsetsMs: ReadonlyMap<string, number> = new Map();
  #routing: ({ readonly key: string } & Pick<HealthSnapshot, 'routing' | 'delivery'>) | undefined;

  constructor(stores: HealthStores) {
    this.#stores = stores;
    this.#registry = new RegistryReader(stores.redis);
    this.#alerts = new AlertLog(stores.redis);
    this.#formulas = new FormulaFaultReader(stores.redis);
    this.#readers = { backlog: createBacklogReader(stores.redis), progress: createShardProgressReader(stores.redis) };
  }

  /** Never rejects: a failing store becomes a finding. */
  async read(): Promise<HealthSnapshot> {
    const stored = await awaitWithTimeout(stretchable(STORE_TIMEOUT_MS), this.#readDatabase());
    this.#clockOffsetsMs = stored?.clockOffsetsMs ?? this.#clockOffsetsMs;
    const machineLoss = this.#checkMachines(stored !== undefined);
    const live = await awaitWithTimeout(
      stretchable(STORE_TIMEOUT_MS),
      this.#readRedis(stored).catch(() => undefined),
    );
    const { pipeline, probe, model = this.#model, rows = stored?.routing } = live ?? {};
    this.#model = model;
    const limitMisfits = await this.#misfits.read(stored && this.#stores.database, model);
    const states = live && { ...live.states, limitMisfits };
    const nowMs = Date.now();
    const isDatabaseUp = stored !== undefined;
    const load = (loadavg()[0] ?? 0) / availableParallelism();
    const platform = checkSystemHealth(
      { pipeline, probe, isDatabaseUp, stuckDeliveries: stored?.stuckDeliveries ?? 0, load },
      nowMs,
    ).filter((finding) => !isCausedByBackup(finding, live?.installation.nightly));
    const { routing, delivery } = rows ? this.#routingOf(rows, nowMs) : {};
    return {
      pipeline,
      probe,
      platform,
      model,
      routing,
      nowMs,
      clockOffsetsMs: this.#clockOffsetsMs,
      lastStates: states,
      // While readings do not reach the rules, every device looks offline.
      states: platform.some((finding) => capabilityStoppedBy(finding) === 'rules') ? undefined : states,
      delivery,
      gateways: live?.gateways ?? [],
      installation: live?.installation ?? {},
      isEmbedded: stored?.isEmbedded,
      unsentReports: stored?.unsentReports,
      routeAccounts: stored?.routeAccounts,
      leftOutEntries: stored?.leftOutEntries,
      machineLoss: live && (await machineLoss),
      hasChannels: (rows?.channels.length ?? 0) > 0,
      isStreamOnly: probe?.isStreamOnly ?? false,
    };
  }

  #checkMachines(isDatabaseUp: boolean): Promise<readonly Finding[]> {
    if (this.#machines === undefined || performance.now() - this.#machines.readMs > MACHINES_MAX_AGE_MS) {
      const layout = readMachineLayout(this.#stores.redis, isDatabaseUp ? this.#stores.database : undefined);
      this.#machines = {
        readMs: performance.now(),
        findings: layout.then((read) => (read ? checkMachineLoss(read) : [])),
      };
    }
    return this.#machines.findings;
  }

  async #readDatabase(): Promise<DatabaseHealthInputs | undefined> {
    const { database } = this.#stores;
    if (database === undefined) return undefined;
    this.#reads += 1;
    const withClocks = this.#reads % Math.max(1, Math.ceil(this.#clockOffsetsMs.size / CLOCKS_PER_READ)) === 0;
    this.#query ??= loadDatabaseHealthInputs(database, withClocks)
      .catch(() => undefined)
      .finally(() => (this.#query = undefined));
    return await this.#query;
  }

  async #readRedis(stored: DatabaseHealthInputs | undefined) {
    const { redis } = this.#stores;
    // Measure lag first, so that the time spent parsing a large registry does not inflate it.
    const [pipeline, probe, installation] = await Promise.all([
      readPipelineState(redis, this.#readers),
      readProbeResult(redis, stored?.probeLinks ?? []),
      readInstallationState(redis),
    ]);
    const model = await this.#registry.read();
    const [devices, rows, gateways, formulaFaults] = await Promise.all([
      readDeviceStates(redis, this.#clockOffsetsMs, model.possibleSwitches),
      stored?.routing ?? readProjectedRoutingRows(redis),
      readGatewayHealth(redis, stored?.gateways ?? [], this.#stations),
      this.#formulas.read(model),
    ]);
    const connected = withGatewayOutages(devices, gateways, Date.now());
    const adopted = new Map(gateways.flatMap((gateway) => [...(gateway.adopted ?? [])]));
    const rules = await readRuleStates(redis, this.#alerts, model, connected);
    const states = { ...connected, adopted, rules, formulaFaults };
    const isStale = stored === undefined || probe?.writeFailure !== undefined;
    return {
      pipeline,
      probe,
      installation,
      model,
      states,
      gateways,
      rows: rows && (await mergeLiveChannelFailures(redis, rows, isStale)),
    };
  }

  #routingOf(rows: RoutingRows, nowMs: number) {
    // Expires daily, as UTC offsets change.
    const key = JSON.stringify([rows, Math.floor(nowMs / 86_400_000)]);
    if (this.#routing?.key === key) return this.#routing;
    const routing = toNotificationRoutingState(rows);
    return (this.#routing = { key, routing, delivery: new DeliverabilityChecker(routing, nowMs) });
  }
}
