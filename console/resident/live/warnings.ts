import { shakingAt, type Transition } from '../../../clients/js/src/index.ts';
import { distanceM } from '../../../core/geo/position.ts';
import type { WarningPurpose } from '../../../core/place-warning/earthquake.ts';
import { isPublicDrill } from '../../../core/residents/audience.ts';
import { shakingEndsMs } from '../../../core/seismology/shaking-duration.ts';
import type { LiveWarning, ResidentPlace } from '../seams.ts';

const FELT_CLASS = 3;
/** How long the warning of an earthquake without a location lasts. */
const UNLOCATED_MS = 120_000;
/** Until there is a magnitude, everybody this close is warned, as email subscribers are. */
const UNKNOWN_SIZE_RADIUS_M = 100_000;
const CANCELLED_SHOWN_MS = 30_000;

/** The warning that should fill the screen at `place`, given the latest transition of each earthquake. */
export function decideWarning(
  earthquakes: readonly Transition[],
  place: ResidentPlace | undefined,
  nowMs: number,
): LiveWarning | undefined {
  const warnings = earthquakes.flatMap((each) => localWarning(each, place) ?? []).filter((w) => nowMs <= w.endsMs);
  const active = warnings.filter((warning) => !warning.isCancelled);
  const real = active.filter((warning) => warning.purpose === 'actual');
  return mostUrgent(real.length > 0 ? real : active, nowMs) ?? warnings[0];
}

/** The next shaking to arrive, unless stronger shaking has already begun. */
function mostUrgent(warnings: readonly LiveWarning[], nowMs: number): LiveWarning | undefined {
  const strength = ({ intensity = FELT_CLASS }: LiveWarning): number => intensity;
  const arrival = ({ arrivalMs = nowMs }: LiveWarning): number => arrivalMs;
  const [next] = warnings.filter((each) => arrival(each) > nowMs).sort((a, b) => arrival(a) - arrival(b));
  const [begun] = warnings
    .filter((each) => arrival(each) <= nowMs)
    .sort((a, b) => strength(b) - strength(a) || arrival(b) - arrival(a));
  if (next === undefined || begun === undefined) return next ?? begun;
  return strength(begun) > strength(next) ? begun : next;
}

function localWarning(earthquake: Transition, place: ResidentPlace | undefined): LiveWarning | undefined {
  const { origin, shaking } = earthquake.evidence;
  const local = place && shakingAt(earthquake, place);
  // The warned area never shrinks, so a falling estimate does not call people out of cover.
  const isOutside = local === undefined ? shaking?.warned.length === 0 : local.warnedIntensity < FELT_CLASS;
  const centre = origin ?? earthquake.position;
  const isFar = centre !== null && place !== undefined && distanceM(centre, place) > UNKNOWN_SIZE_RADIUS_M;
  if (shaking?.magnitude === undefined ? isFar && (isOutside || local === undefined) : isOutside) return undefined;

  const purpose = purposeOf(earthquake);
  // Real waves keep travelling after an alert is resolved; a rehearsal simply ends.
  if (earthquake.kind === 'cancelled' && purpose === 'drill') return undefined;
  if (earthquake.kind === 'cleared' && (purpose !== 'actual' || origin === undefined)) return undefined;
  const arrivalMs = local?.arrivalUs === undefined ? undefined : local.arrivalUs / 1000;
  const endsMs = endOfShakingMs(earthquake, arrivalMs);
  const isCancelled = earthquake.kind === 'cancelled';
  const decidedMs = earthquake.decided_us / 1000;
  if (isCancelled && decidedMs > endsMs) return undefined;
  return {
    id: earthquake.alert_id,
    purpose,
    isCancelled,
    place: place?.name,
    intensity: local !== undefined && local.intensityClass >= FELT_CLASS ? local.intensityClass : undefined,
    magnitude: shaking?.magnitude,
    arrivalMs,
    endsMs: isCancelled ? decidedMs + CANCELLED_SHOWN_MS : endsMs,
    distanceKm: origin && place && distanceM(origin, place) / 1000,
  };
}

function purposeOf(earthquake: Transition): WarningPurpose {
  if (isPublicDrill(earthquake)) return 'drill';
  return ({ Actual: 'actual', Exercise: 'exercise', Test: 'test' } as const)[earthquake.status];
}

/** Without an arrival at the resident's place, the warning lasts until the edge of the warned area has shaken. */
function endOfShakingMs({ evidence, at_us: atUs }: Transition, arrivalMs: number | undefined): number {
  const { origin, shaking, readings } = evidence;
  if (origin === undefined || shaking === undefined) {
    return Math.min(origin?.time_us ?? atUs, ...readings.map((reading) => reading.time_us)) / 1000 + UNLOCATED_MS;
  }
  const originMs = origin.time_us / 1000;
  const edgesM = shaking.warned.map((area) => distanceM(origin, area) + (area.rings.at(-1)?.radius_m ?? 0));
  const edgeMs = originMs + (Math.hypot(Math.max(0, ...edgesM), origin.depth_m) / shaking.s_wave_m_s) * 1000;
  return shakingEndsMs(originMs, arrivalMs ?? edgeMs, shaking.magnitude);
}

export function createTestWarning(place: ResidentPlace | undefined, nowMs: number): LiveWarning {
  return {
    id: `test-${nowMs}`,
    purpose: 'test',
    isCancelled: false,
    place: place?.name,
    arrivalMs: nowMs + 10_000,
    endsMs: nowMs + 14_000,
    distanceKm: undefined,
  };
}
