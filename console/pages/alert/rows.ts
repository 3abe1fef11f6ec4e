import type { AlertDetails, Waveform, Waveforms, Witness } from '../../../contracts/api/alerts.ts';
import { arrivalMs, positionOf } from '../../components/arrivals.ts';

/** A device in the plot of all of them. Times are seconds after it began. */
export interface Row {
  readonly witness: Witness;
  readonly whole: Waveform['whole'];
  readonly unit: string | null;
  readonly shakingS: number | undefined;
  /** Of what was kept. */
  readonly endS: number | undefined;
}

const MOST_ROWS = 40;

/** Nearest first; voters are always included. Devices of other zones have nothing to plot. */
export function rowsOf(alert: AlertDetails, waveforms: Waveforms | undefined): readonly Row[] {
  const { wave, witnesses, device, began_at: beganAt } = alert;
  const beganMs = Date.parse(wave?.at ?? beganAt);
  const kept = new Map(waveforms?.items.map((item) => [item.device, item]));
  const told =
    witnesses.length > 0 ? witnesses.filter(({ id }) => id !== null) : device === null ? [] : [aloneWith(device)];
  const shown = told.filter(({ vote }, index) => vote !== null || index < MOST_ROWS);
  return shown.map((witness) => {
    const { whole = null, unit = null } = kept.get(witness.id ?? '') ?? {};
    const shakingMs =
      wave === null || witness.position === null ? undefined : arrivalMs(wave, positionOf(witness.position));
    return {
      witness,
      whole,
      unit,
      shakingS: shakingMs === undefined ? undefined : (shakingMs - beganMs) / 1000,
      endS: whole === null ? undefined : (Date.parse(whole.from) + whole.min.length * whole.step_ms - beganMs) / 1000,
    };
  });
}

/** What a single device has found has no other witness. */
function aloneWith({ id, name }: { readonly id: string; readonly name: string }): Witness {
  return { id, name, position: null, distance_m: null, vote: null, no_vote: null };
}
