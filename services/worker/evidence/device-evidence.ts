import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import type { LoadedSeries } from '../../../platform/postgres/readings/load-windows.ts';
import { buildWaveform, selectPlottedSeries } from './build-waveform.ts';
import { EvidenceReader } from './evidence-reader.ts';
import type { EvidenceStores } from './evidence-stores.ts';
import { ruleMetricNamesOf } from './quorum-event.ts';
import { StationEvidenceStore, type DeviceEvidenceRow } from './station-evidence-store.ts';

/** Default time window around a single-device alert. */
const DEVICE_EVIDENCE_BEFORE_MS = 60_000;
export const DEVICE_EVIDENCE_AFTER_MS = 30_000;
const PERIODS_BEFORE = 60;
const PERIODS_AFTER = 5;
const MAX_BEFORE_MS = 3_600_000;
const MAX_AFTER_MS = 300_000;

/** Saves the waveforms of single-device alerts. */
export class DeviceEvidenceCollector {
  readonly #reader: EvidenceReader;
  readonly #stations: StationEvidenceStore;

  constructor({ read, write }: EvidenceStores) {
    this.#reader = new EvidenceReader(read);
    this.#stations = new StationEvidenceStore(write);
  }

  /** Skips the alerts that need readings from after `storedMs`. */
  async collect(alerts: readonly StoredAlert[], storedMs: number, stop?: AbortSignal): Promise<void> {
    const due = alerts.filter((alert) => storedMs >= alert.began_ms + DEVICE_EVIDENCE_AFTER_MS);
    const series = await this.#reader.loadWindows(
      due.map(({ subject, rule, began_ms: beganMs }) => ({
        device: subject,
        names: ruleMetricNamesOf(rule),
        atUs: Math.round(beganMs * 1000),
      })),
    );
    const rows: DeviceEvidenceRow[] = [];
    for (const [index, alert] of due.entries()) {
      if (stop?.aborted === true) break;
      const row = await buildDeviceEvidence(this.#reader, alert, series[index] ?? [], storedMs);
      if (row !== undefined) rows.push(row);
    }
    await this.#stations.saveComplete(rows);
  }
}

/** The window is wider for devices that report rarely. Returns undefined if it ends after `storedMs`. */
export async function buildDeviceEvidence(
  reader: EvidenceReader,
  { id, subject, began_ms: beganMs }: StoredAlert,
  series: readonly LoadedSeries[],
  storedMs: number,
): Promise<DeviceEvidenceRow | undefined> {
  const plotted = selectPlottedSeries(series);
  const [first] = plotted;
  const periodMs = first === undefined ? 0 : ((await reader.readPeriodMs(first, beganMs)) ?? 0);
  const span = {
    fromMs: beganMs - Math.min(MAX_BEFORE_MS, Math.max(DEVICE_EVIDENCE_BEFORE_MS, periodMs * PERIODS_BEFORE)),
    toMs: beganMs + Math.min(MAX_AFTER_MS, Math.max(DEVICE_EVIDENCE_AFTER_MS, periodMs * PERIODS_AFTER)),
  };
  if (storedMs < span.toMs) return undefined;
  const waveform = await buildWaveform(reader, plotted, { span, eventMs: beganMs, periodMs });
  return { alertId: id, device: subject, waveform };
}
