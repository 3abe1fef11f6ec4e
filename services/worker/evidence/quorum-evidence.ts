import type { Pool } from 'pg';
import { parseQuorumCheckpoint } from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { readSensorState } from '../../../control/fleet/devices/sensor-health.ts';
import type { FalseTriggerTimesByDevice } from '../../../core/detection/quorum/quarantine.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { loadNearbyDevices } from './nearby-devices.ts';
import { buildWaveform, selectPlottedSeries } from './build-waveform.ts';
import { VELOCITY_AXES } from '../../../core/detection/signal/geophone.ts';
import { RADIUS_FACTOR, ruleMetricNamesOf, type QuorumAlertEvent } from './quorum-event.ts';
import { explainMissingTriggers } from './explain-missing-triggers.ts';
import { EvidenceReader } from './evidence-reader.ts';
import type { EvidenceStores } from './evidence-stores.ts';
import { StationEvidenceStore } from './station-evidence-store.ts';

/** Waveforms are saved for this many stations: triggered ones first, then the nearest. */
const MAX_WAVEFORMS = 48;

/** Saves the waveforms around a quorum alert, and the reason why each nearby station did not trigger. */
export class QuorumEvidenceCollector {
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
  async collect(alert: StoredAlert, event: QuorumAlertEvent, isFinal: boolean): Promise<void> {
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
          ? await buildWaveform(
              this.#reader,
              selectPlottedSeries(await this.#reader.listCalibratedSeries(device, metrics)),
              {
                span: event.span,
                eventMs,
                triggerMs: voters.get(device),
                correctionMs: Math.round((await readSensorState(this.#redis, device))?.clockCorrectionMs ?? 0),
              },
            )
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

  /**
   * Returns the metrics of the quorum's trigger rules, plus those in the alert's evidence in case a rule was deleted.
   */
  async #findMetrics({ rule }: QuorumAlertEvent, { evidence }: StoredAlert): Promise<readonly string[]> {
    const { rows } = await this.#database.query<{ readonly definition: unknown }>(
      'SELECT definition FROM current_rules WHERE id = ANY($1) ORDER BY id',
      [rule.triggers],
    );
    const reported = evidence.readings.map(({ metric }) => metric);
    const metrics = [...rows.flatMap(({ definition }) => ruleMetricNamesOf(definition)), ...reported];
    // A station without an accelerometer is plotted in the unit that it measured.
    return [...new Set([...metrics, ...(metrics.includes('acc_z') ? VELOCITY_AXES : [])])];
  }

  async #readFalseTriggers(rule: string): Promise<FalseTriggerTimesByDevice> {
    const { states } = parseQuorumCheckpoint(await this.#redis.hgetall(redisKeys.associate));
    return states.get(rule)?.falseTriggers ?? {};
  }
}
