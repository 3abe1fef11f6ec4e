import { parseDetectionCheckpoint } from '../../contracts/redis/detect-checkpoint.ts';
import { parseDeviceRecord, type DeviceRecord } from '../../contracts/redis/registry.ts';
import { decideTransition, type AlertState } from '../../core/alerts/alert-state.ts';
import { RuleIndex } from '../../core/detection/engine/rule-index.ts';
import type { MaintenanceWindow } from '../../core/detection/rules/maintenance.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { IngestDowntime } from '../../core/telemetry/downtime.ts';
import { ReconcileSweep } from '../../services/worker/detect/reconcile-sweep.ts';
import { ShardDetector, type DetectionOutput } from '../../services/worker/detect/shard-detector.ts';
import { ShardIngestStats } from '../../services/worker/detect/shard-ingest-stats.ts';
import { metricName } from '../../testbed/readings/packs.ts';
import { packOf } from './admitted-packs.ts';

const DEVICE = 'kitchen';
const START_US = 1_700_000_000e6;

export const minuteUs = (minute: number): number => START_US + Math.round(minute * 60e6);
const minuteOf = (us: number): number => (us - START_US) / 60e6;

type Values = Readonly<Record<string, number | boolean | string>>;

interface Registry {
  readonly rules: readonly object[];
  readonly device?: object;
  readonly maintenance?: MaintenanceWindow;
  readonly intervalS?: number;
}

/** One device on a worker's detector and sweep, by a clock in minutes. */
export class OfflineShard {
  /** What the alert log has accepted: `<minute> <rule> <kind> <what is silent since when, or why it ended>`. */
  readonly log: string[] = [];
  downtime = IngestDowntime.NONE;
  readonly #alerts = new Map<string, AlertState>();
  readonly #checkpoint: Record<string, string> = {};
  readonly #stats = new ShardIngestStats(new Map(), new Map());
  readonly #restarts: boolean;
  #registry: Registry;
  #cache: ReturnType<typeof cacheOf>;
  #worker: { readonly detector: ShardDetector; readonly sweep: ReconcileSweep };
  #entries = 0;

  /** @param restarts the worker restarts from its checkpoint before every step */
  constructor(registry: Registry, restarts: boolean) {
    this.#restarts = restarts;
    this.#registry = registry;
    this.#cache = cacheOf(registry, 0);
    this.#worker = this.#startWorker();
  }

  async change(minute: number, changes: Partial<Registry>): Promise<void> {
    await this.until(minute);
    this.#registry = { ...this.#registry, ...changes };
    Object.assign(this.#cache, cacheOf(this.#registry, this.#cache.changes + 1));
    await this.until(minute);
  }

  /** Sends the values at `from`, and then `every` so many minutes up to `to`. */
  async send(values: Values, from: number, to = from, every = 1): Promise<void> {
    for (let minute = from; minute <= to; minute += every) await this.upload(values, minute, minute);
  }

  /** Sends at `minute` the values that were measured at `measured`. A gateway signs them when it uploads them. */
  async upload(values: Values, measured: number, minute: number, signed = minute, restated?: true): Promise<void> {
    await this.until(minute);
    const { detector } = this.#worker;
    const atUs = minuteUs(minute);
    const readings = Object.entries(values).map(([metric, value]) => ({
      metric: metricName(metric),
      timeUs: minuteUs(measured),
      value,
    }));
    const pack = { ...packOf({ device: DEVICE, receivedUs: atUs, createdUs: minuteUs(signed), readings }), restated };
    const id = `${Math.floor(atUs / 1000)}-${(this.#entries += 1)}`;
    this.#publish(detector.evaluate(id, pack, this.#cache.record, this.#cache.rules()));
    this.#stats.count(pack, [], atUs / 1000, undefined);
    detector.advance(id);
  }

  /** Lets time pass without a message. */
  async until(minute: number): Promise<void> {
    if (this.#restarts) this.#worker = this.#startWorker(this.#worker.detector);
    const { detector, sweep } = this.#worker;
    const rules = this.#cache.rules();
    detector.states.downtime = this.downtime;
    this.#publish(await detector.advanceTime(minuteUs(minute), rules, this.#cache.device));
    detector.catchUp(rules);
    while (sweep.isPending) this.#publish(await sweep.step(minuteUs(minute), 10));
  }

  #startWorker(previous?: ShardDetector) {
    Object.assign(this.#checkpoint, previous?.takeCheckpoint());
    const detector = new ShardDetector(parseDetectionCheckpoint(this.#checkpoint), {
      active: new Set([...this.#alerts].filter(([, { active }]) => active).map(([key]) => key)),
      cancelled: new Set(),
      emitsTriggers: () => false,
      presence: new Map(),
      sensors: new Map([...(previous?.sensors.all ?? [])].map(([device, { state }]) => [device, state])),
    });
    return { detector, sweep: new ReconcileSweep(this.#cache, detector, this.#stats) };
  }

  #publish({ transitions }: DetectionOutput): void {
    for (const { cause, transition } of transitions) {
      const { rule, subject, kind, evidence, end_reason: reason } = transition;
      const next = decideTransition(transition, this.#alerts.get(`${rule}|${subject}`), kind, cause);
      if (next === undefined) continue;
      this.#alerts.set(`${rule}|${subject}`, next.state);
      const { offline_since_us: offlineUs, silent_metrics: stopped = [], replaces, replaced_by: replacedBy } = evidence;
      const silent = [
        ...(offlineUs === undefined ? [] : [`offline since ${minuteOf(offlineUs)}`]),
        ...stopped.map(({ metric, since_us: sinceUs }) => `${metric} since ${minuteOf(sinceUs)}`),
      ];
      const what = kind === 'cancelled' ? [reason, replacedBy] : [...silent, replaces && `for ${replaces}`];
      this.log.push([minuteOf(transition.at_us), rule, kind, ...what].filter((part) => part !== undefined).join(' '));
    }
  }
}

function cacheOf({ rules, device, maintenance, intervalS }: Registry, changes: number) {
  const unassigned = { site: null, owner: null, position: null, zones: [], keys: {}, metrics: {} };
  const record = parseDeviceRecord(
    JSON.stringify({ id: DEVICE, class: 'fixed', disabled: false, ...unassigned, ...device }),
  );
  const index = new RuleIndex(
    rules.map((rule) => ruleSchema.parse({ version: 1, ...rule })),
    undefined,
    new Map(maintenance && [[DEVICE, maintenance]]),
    new Map(intervalS === undefined ? [] : [[DEVICE, intervalS * 1e6]]),
  );
  const deviceChange = { sequence: changes, devices: device === undefined ? [] : [DEVICE] };
  return { changes, deviceChange, record, rules: () => index, device: (): DeviceRecord => record };
}
