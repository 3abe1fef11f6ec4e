import type { AlertDetails, Waveform, Waveforms, StationEvidence } from '../../../contracts/api/alerts.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { travelTimeS } from '../../../core/seismology/arrival.ts';
import { pointToPosition } from '../../components/arrivals.ts';

/** One device's row in the record section. Times are seconds after the origin time. */
export interface RecordSectionRowData {
  readonly witness: StationEvidence;
  readonly whole: Waveform['whole'];
  readonly unit: string | null;
  readonly clockCorrectionMs: number | undefined;
  readonly shakingS: number | undefined;
  /** End of the stored waveform. */
  readonly endS: number | undefined;
}

const MAX_ROWS = 40;

/**
 * Builds the record section's rows, nearest first. Triggered stations are always included; devices in hidden zones have
 * nothing to plot.
 */
export function buildRecordSectionRows(
  alert: AlertDetails,
  waveforms: Waveforms | undefined,
): readonly RecordSectionRowData[] {
  const { wave, witnesses, device, began_at: beganAt } = alert;
  const beganMs = Date.parse(wave?.at ?? beganAt);
  const stored = new Map(waveforms?.items.map((item) => [item.device, item]));
  const stations =
    witnesses.length > 0
      ? witnesses.filter(({ id }) => id !== null)
      : device === null
        ? []
        : [toStationEvidence(device)];
  const shown = stations.filter(({ vote }, index) => vote !== null || index < MAX_ROWS);
  return shown.map((witness) => {
    const { whole = null, unit = null, clock_correction_ms: clockCorrectionMs } = stored.get(witness.id ?? '') ?? {};
    const awayM =
      wave && witness.position && distanceM(pointToPosition(wave.origin), pointToPosition(witness.position));
    const shakingMs =
      wave === null || awayM === null
        ? undefined
        : Date.parse(wave.at) + travelTimeS(awayM, wave.depth_m, wave.slow_m_s) * 1000;
    return {
      witness,
      whole,
      unit,
      clockCorrectionMs,
      shakingS: shakingMs === undefined ? undefined : (shakingMs - beganMs) / 1000,
      endS: whole === null ? undefined : (Date.parse(whole.from) + whole.min.length * whole.step_ms - beganMs) / 1000,
    };
  });
}

/** A single-device alert has no station evidence, so build an entry for the device itself. */
function toStationEvidence({ id, name }: { readonly id: string; readonly name: string }): StationEvidence {
  return { id, name, position: null, distance_m: null, vote: null, no_vote: null };
}
