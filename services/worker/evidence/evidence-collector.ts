import type { Pool } from 'pg';
import { parseQuorumCheckpoint } from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { readSensorState } from '../../../control/fleet/devices/sensor-health.ts';
import type { FalseTriggerTimesByDevice } from '../../../core/detection/quorum/quarantine.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { loadNearbyDevices } from './nearby-devices.ts';
import { buildWaveform, type PlottedMetrics } from './build-waveform.ts';
import { VELOCITY_AXES } from '../../../core/detection/signal/geophone.ts';
import { RADIUS_FACTOR, ruleMetricNamesOf, type QuorumAlertEvent } from './quorum-event.ts';
import { explainMissingTriggers } from './explain-missing-triggers.ts';
import { EvidenceReader } from './evidence-reader.ts';
import { StationEvidenceStore } from './station-evidence-store.ts';

/** Waveforms are saved for this many stations: triggered ones first, then the nearest. */
const MAX_WAVEFORMS = 48;

/** Default time window around a single-device alert. */
const DEVICE_EVIDENCE_BEFORE_MS = 60_000;
export const DEVICE_EVIDENCE_AFTER_MS = 30_000;
const PERIODS_BEFORE = 60;
const PERIODS_AFTER = 5;
const MAX_BEFORE_MS = 3_600_000;
const MAX_AFTER_MS = 300_000;

export interface EvidenceStores {
  readonly redis: Redis;
  readonly read: Pool;
  readonly write: Pool;
}

/** Saves the waveforms around an alert, and the reason why each nearby station did not trigger. */
export class EvidenceCollector {
  readonly #redis: Redis;
  readonly #database: Pool;
  readonly #reader: EvidenceReader;
  readonly #stations: StationEvidenceStore;

  constructor({ redis, read, write }: EvidenceStores) {
    this.#redis = redis;
    this.#database = read;
    this.#reader = new EvidenceReader(read);
    this.#stations = new StationEvidenceStore(write);
  }

  /** @param isFinal whether all readings of the event are stored */
  async collectForQuorum(alert: StoredAlert, event: QuorumAlertEvent, isFinal: boolean): Promise<void> {
    const voters = new Map(event.votes.map(({ device, ms }) => [device, ms]));
    const metrics = await this.#findMetrics(event, alert);
    const radiusM = event.rule.within_m * RADIUS_FACTOR;
    const devices = await loadNearbyDevices(
      this.#database,
      event.centre,
      radiusM,
      [...voters.keys()],
      alert.raised_ms,
      metrics,
    );
    const { noVotes, delay } = await explainMissingTriggers(this.#reader, event, {
      devices,
      metrics,
      raisedMs: alert.raised_ms,
      falseTriggers: await this.#readFalseTriggers(event.rule.id),
    });
    const plotted = new Set(
      [...devices.filter(({ device }) => voters.has(device)), ...devices.filter(({ device }) => !voters.has(device))]
        .slice(0, MAX_WAVEFORMS)
        .map(({ device }) => device),
    );
    const eventMs = event.origin === undefined ? (event.votes[0]?.ms ?? 0) : event.origin.time_us / 1000;
    for (const { device, lat, lon, distance_m: distanceM } of devices) {
      const noVote = noVotes.get(device) ?? null;
      const isOnline = noVote?.reason !== 'silent' && noVote?.reason !== 'disabled';
      const waveform =
        plotted.has(device) && isOnline
          ? await buildWaveform(this.#reader, await this.#selectPlottedMetrics(device, metrics), {
              span: event.span,
              eventMs,
              triggerMs: voters.get(device),
              correctionMs: Math.round((await readSensorState(this.#redis, device))?.clockCorrectionMs ?? 0),
            })
          : undefined;
      await this.#stations.save(alert.id, { device, position: { lat, lon }, distanceM, noVote, waveform });
    }
    if (isFinal) {
      await this.#stations.markComplete(
        alert.id,
        devices.map(({ device }) => device),
        delay,
      );
    } else await this.#stations.markPreliminary(alert.id);
  }

  /** Saves the waveform of a single-device alert. The window is wider for devices that report rarely. */
  async collectForDevice({ id, subject, rule, began_ms: beganMs }: StoredAlert, storedMs: number): Promise<void> {
    const plottedMetrics = await this.#selectPlottedMetrics(subject, ruleMetricNamesOf(rule));
    const [metric] = plottedMetrics.metrics;
    const periodMs = metric === undefined ? 0 : ((await this.#reader.readPeriodMs(subject, metric, beganMs)) ?? 0);
    const span = {
      fromMs: beganMs - Math.min(MAX_BEFORE_MS, Math.max(DEVICE_EVIDENCE_BEFORE_MS, periodMs * PERIODS_BEFORE)),
      toMs: beganMs + Math.min(MAX_AFTER_MS, Math.max(DEVICE_EVIDENCE_AFTER_MS, periodMs * PERIODS_AFTER)),
    };
    if (storedMs < span.toMs) return;
    const waveform = await buildWaveform(this.#reader, plottedMetrics, { span, eventMs: beganMs, periodMs });
    await this.#stations.save(id, { device: subject, position: null, distanceM: null, noVote: null, waveform });
    await this.#stations.markComplete(id, [subject], undefined);
  }

  /**
   * Returns the metrics of the quorum's trigger rules, plus those in the alert's evidence in case a rule was deleted.
   */
  async #findMetrics({ rule }: QuorumAlertEvent, { evidence }: StoredAlert): Promise<readonly string[]> {
    const { rows } = await this.#database.query<{ readonly definition: unknown }>(
      'SELECT DISTINCT ON (id) definition FROM rules WHERE id = ANY($1) ORDER BY id, version DESC',
      [rule.triggers],
    );
    const reported = evidence.readings.map(({ metric }) => metric);
    const metrics = [...rows.flatMap(({ definition }) => ruleMetricNamesOf(definition)), ...reported];
    // A station without an accelerometer is plotted in the unit that it measured.
    return [...new Set([...metrics, ...(metrics.includes('acc_z') ? VELOCITY_AXES : [])])];
  }

  /** Selects the metrics that share the first metric's unit, since a plot has only one. */
  async #selectPlottedMetrics(device: string, names: readonly string[]): Promise<PlottedMetrics> {
    const { rows } = await this.#database.query<{ readonly name: string; readonly unit: string | null }>(
      `SELECT name, unit FROM metrics WHERE device_id = $1 AND name = ANY($2) AND is_number IS NOT false
       ORDER BY name = ANY($3), metric_id`,
      [device, names, VELOCITY_AXES],
    );
    const unit = rows[0]?.unit ?? null;
    return { device, unit, metrics: rows.filter((row) => row.unit === unit).map(({ name }) => name) };
  }

  async #readFalseTriggers(rule: string): Promise<FalseTriggerTimesByDevice> {
    const { states } = parseQuorumCheckpoint(await this.#redis.hgetall(redisKeys.associate));
    return states.get(rule)?.falseTriggers ?? {};
  }
}
