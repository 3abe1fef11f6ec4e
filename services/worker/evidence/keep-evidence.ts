import type { Pool } from 'pg';
import { parseQuorumCheckpoint } from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import type { FalseTriggers } from '../../../core/detection/quorum/quarantine.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { loadDevicesAround } from './devices-around.ts';
import { drawWaveform, type MeasuredMetrics } from './draw-waveform.ts';
import { metricsOf, type QuorumFound } from './event-of-alert.ts';
import { lookAround } from './look-around.ts';
import { Measured } from './measured.ts';
import { WitnessStore } from './witness-store.ts';

/** Also of devices that are too far away to vote: the wave passes them too. */
const REACH_FACTOR = 1.5;
/** What others have measured is not kept. */
const MOST_WAVEFORMS = 48;

/** Around what a single device has found. */
const BEFORE_MS = 60_000;
export const AFTER_MS = 30_000;
const PERIODS_BEFORE = 60;
const PERIODS_AFTER = 5;
const LONGEST_BEFORE_MS = 3_600_000;
const LONGEST_AFTER_MS = 300_000;

export interface EvidenceStores {
  readonly redis: Redis;
  readonly read: Pool;
  readonly write: Pool;
}

/** Copies what was measured around an alert, and finds out who did not vote and why. */
export class EvidenceKeeper {
  readonly #redis: Redis;
  readonly #database: Pool;
  readonly #measured: Measured;
  readonly #witnesses: WitnessStore;

  constructor({ redis, read, write }: EvidenceStores) {
    this.#redis = redis;
    this.#database = read;
    this.#measured = new Measured(read);
    this.#witnesses = new WitnessStore(write);
  }

  /** @param isLast nothing more is to come */
  async keepQuorum(alert: StoredAlert, found: QuorumFound, isLast: boolean): Promise<void> {
    const voters = new Map(found.votes.map(({ device, ms }) => [device, ms]));
    const devices = await loadDevicesAround(this.#database, found.centre, found.rule.within_m * REACH_FACTOR, [
      ...voters.keys(),
    ]);
    const metrics = await this.#findMetrics(found, alert);
    const { noVotes, delay } = await lookAround(this.#measured, found, {
      ...{ devices, metrics, raisedMs: alert.raised_ms },
      falseTriggers: await this.#readFalseTriggers(found.rule.id),
    });
    const drawn = new Set(
      [...devices.filter(({ device }) => voters.has(device)), ...devices.filter(({ device }) => !voters.has(device))]
        .slice(0, MOST_WAVEFORMS)
        .map(({ device }) => device),
    );
    const eventMs = found.origin === undefined ? (found.votes[0]?.ms ?? 0) : found.origin.time_us / 1000;
    for (const { device, lat, lon, distance_m: distanceM } of devices) {
      const noVote = noVotes.get(device) ?? null;
      const isThere = noVote?.reason !== 'silent' && noVote?.reason !== 'disabled';
      const waveform =
        drawn.has(device) && isThere
          ? await drawWaveform(this.#measured, await this.#findUnit(device, metrics), {
              ...{ span: found.span, eventMs, triggerMs: voters.get(device) },
            })
          : undefined;
      await this.#witnesses.keep(alert.id, { device, position: { lat, lon }, distanceM, noVote, waveform });
    }
    if (isLast) {
      await this.#witnesses.complete(
        alert.id,
        devices.map(({ device }) => device),
        delay,
      );
    } else await this.#witnesses.begin(alert.id);
  }

  /** Of what a device has found by itself, there is no other witness. A device that sends seldom is shown for longer. */
  async keepDevice({ id, subject, rule, began_ms: beganMs }: StoredAlert, storedMs: number): Promise<void> {
    const measured = await this.#findUnit(subject, metricsOf(rule));
    const [metric] = measured.metrics;
    const periodMs = metric === undefined ? 0 : ((await this.#measured.readPeriodMs(subject, metric, beganMs)) ?? 0);
    const span = {
      fromMs: beganMs - Math.min(LONGEST_BEFORE_MS, Math.max(BEFORE_MS, periodMs * PERIODS_BEFORE)),
      toMs: beganMs + Math.min(LONGEST_AFTER_MS, Math.max(AFTER_MS, periodMs * PERIODS_AFTER)),
    };
    if (storedMs < span.toMs) return;
    const waveform = await drawWaveform(this.#measured, measured, { span, eventMs: beganMs });
    await this.#witnesses.keep(id, { device: subject, position: null, distanceM: null, noVote: null, waveform });
    await this.#witnesses.complete(id, [subject], undefined);
  }

  /** Those that the rules look at whose triggers were counted; of rules that are gone, those that were told. */
  async #findMetrics({ rule }: QuorumFound, { evidence }: StoredAlert): Promise<readonly string[]> {
    const { rows } = await this.#database.query<{ readonly definition: unknown }>(
      'SELECT DISTINCT ON (id) definition FROM rules WHERE id = ANY($1) ORDER BY id, version DESC',
      [rule.triggers],
    );
    const told = evidence.readings.map(({ metric }) => metric);
    return [...new Set([...rows.flatMap(({ definition }) => metricsOf(definition)), ...told])];
  }

  /** One plot has one unit: metrics of others are left out. */
  async #findUnit(device: string, names: readonly string[]): Promise<MeasuredMetrics> {
    const { rows } = await this.#database.query<{ readonly name: string; readonly unit: string | null }>(
      'SELECT name, unit FROM metrics WHERE device_id = $1 AND name = ANY($2) AND is_number IS NOT false ORDER BY metric_id',
      [device, names],
    );
    const unit = rows[0]?.unit ?? null;
    return { device, unit, metrics: rows.filter((row) => row.unit === unit).map(({ name }) => name) };
  }

  async #readFalseTriggers(rule: string): Promise<FalseTriggers> {
    const { states } = parseQuorumCheckpoint(await this.#redis.hgetall(redisKeys.associate));
    return states.get(rule)?.falseTriggers ?? {};
  }
}
