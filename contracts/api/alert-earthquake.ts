import type { Earthquake, WarningPurpose } from '../../core/place-warning/earthquake.ts';
import type { PublicAlert } from './public.ts';

export type EarthquakeAlert = Pick<
  PublicAlert,
  | 'id'
  | 'state'
  | 'began_at'
  | 'raised_at'
  | 'updated_at'
  | 'ended_at'
  | 'end_cause'
  | 'wave'
  | 'shaking'
  | 'warning_history'
>;

/** An alert of the REST API or the public page, as the input of `assess`. */
export function earthquakeOfAlert(alert: EarthquakeAlert, purpose: WarningPurpose): Earthquake {
  const { wave, state, shaking, warning_history } = alert;
  const [lon = 0, lat = 0] = wave?.origin.coordinates ?? [];
  const origin = wave
    ? { lat, lon, depth_m: wave.depth_m, time_us: Date.parse(wave.at) * 1000 }
    : warning_history?.origins.at(-1);
  return {
    id: alert.id,
    purpose,
    position: origin ?? null,
    beganMs: Date.parse(alert.began_at),
    publishedMs: Date.parse(alert.updated_at ?? alert.ended_at ?? alert.began_at),
    raisedMs: alert.raised_at === undefined ? undefined : Date.parse(alert.raised_at),
    origin,
    shaking,
    warning_history,
    end: state === 'active' ? undefined : (alert.end_cause ?? (state === 'cleared' ? 'resolved' : 'false-alarm')),
  };
}
