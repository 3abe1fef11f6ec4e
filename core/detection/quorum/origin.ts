/**
 * Locates the origin of a wave from its arrivals and from the stations that it has not reached yet.
 *
 * The estimate is the mean of a posterior (origin-likelihood.ts), and its error is the standard deviation. The
 * posterior is sampled on a grid whose most promising cells are split recursively (Lomax and Curtis 2001), which
 * resolves both a narrow peak inside a network and a long ridge outside it.
 */
import { LocalPlaneProjection } from '../../geo/local-plane.ts';
import { distanceM, type Position } from '../../geo/position.ts';
import { OriginLikelihood, type GridCell, type GridCellLikelihood, type OnsetKind } from './origin-likelihood.ts';
import type { PlanePoint, WaveVelocityModel } from './wave.ts';

export interface WaveArrival {
  readonly position: Position;
  /** Unix microseconds. */
  readonly timeUs: number;
  /** Defaults to `first`. */
  readonly kind?: OnsetKind;
}

/** An online station that has not triggered. */
export interface UntriggeredStation {
  readonly position: Position;
  /** Time of the station's newest reading, Unix microseconds. */
  readonly heardUntilUs: number;
}

export interface EventOrigin {
  readonly position: Position;
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly depthM: number;
  /** Standard deviation of the position, metres. */
  readonly errorM: number;
}

export interface OriginSearchOptions {
  readonly wave: WaveVelocityModel;
  /** Standard deviation of an arrival time in seconds, from clock error and pick error. */
  readonly arrivalErrorS: number;
  /** Search radius around the first station, in metres. */
  readonly reachM: number;
}

const CELLS_ACROSS = 9;
const MAX_SPLITS = 160;
/** Minimum cell size, as a fraction of the distance that the fast wave travels within the arrival error. */
const RESOLUTION = 0.4;
/** Only the earliest arrivals are used: they constrain the origin, and more would cost time. */
const MAX_ARRIVALS = 12;
const MAX_LATER_ARRIVALS = 8;
const MAX_UNTRIGGERED = 24;
/** From this many arrivals on, their scatter replaces the assumed error if it is smaller. */
const ARRIVALS_TO_MEASURE_ERROR = 8;
const MIN_ARRIVAL_ERROR_S = 0.25;
/** Added error as a fraction of the distance to the nearest station: in full at an azimuthal gap of 270°, 0 at 90°. */
const EXTRAPOLATION_ERROR = 0.75;

type FittedCell = GridCell & GridCellLikelihood;

/** @param arrivals at least one, all from the same source */
export function estimateOrigin(
  arrivals: readonly WaveArrival[],
  untriggered: readonly UntriggeredStation[],
  options: OriginSearchOptions,
): EventOrigin {
  const byTime = [...arrivals].sort((a, b) => a.timeUs - b.timeUs);
  const [first] = byTime;
  if (first === undefined) throw new Error('an origin is estimated from arrivals');
  const plane = new LocalPlaneProjection(first.position);
  const relative = (position: Position, timeUs: number) => ({
    ...plane.toPoint(position),
    timeS: (timeUs - first.timeUs) / 1e6,
  });
  const used = [
    ...byTime.filter(({ kind }) => kind !== 'later').slice(0, MAX_ARRIVALS),
    ...byTime.filter(({ kind }) => kind === 'later').slice(0, MAX_LATER_ARRIVALS),
  ].map(({ position, timeUs, kind = 'first' }) => ({ ...relative(position, timeUs), kind }));
  const nearestUntriggered = nearestTo(first.position, untriggered).map(({ position, heardUntilUs }) =>
    relative(position, heardUntilUs),
  );
  const solve = (arrivalErrorS: number) => {
    const likelihood = new OriginLikelihood(used, nearestUntriggered, { ...options, arrivalErrorS });
    return { likelihood, mean: meanOf(sample(likelihood, { ...options, arrivalErrorS })) };
  };
  const prior = solve(options.arrivalErrorS);
  const measuredS =
    used.length < ARRIVALS_TO_MEASURE_ERROR ? Infinity : errorOf(prior.likelihood.residualsS(prior.mean));
  const { likelihood, mean } = measuredS < options.arrivalErrorS ? solve(measuredS) : prior;
  return {
    position: plane.toPosition(mean),
    timeUs: Math.round(first.timeUs + likelihood.originTimeS(mean) * 1e6),
    depthM: mean.depthM,
    errorM:
      used.length >= ARRIVALS_TO_MEASURE_ERROR ? mean.errorM : Math.hypot(mean.errorM, extrapolationErrorM(mean, used)),
  };
}

/**
 * Estimates the standard deviation from the upper quartile of the residuals, corrected for the four fitted parameters.
 */
function errorOf(residualsS: readonly number[]): number {
  const count = residualsS.length;
  const quartileS = residualsS.toSorted((a, b) => a - b)[Math.floor(0.75 * count)] ?? Infinity;
  return Math.max(MIN_ARRIVAL_ERROR_S, 0.87 * quartileS * Math.sqrt(count / (count - 4)));
}

/**
 * Extra error for an origin outside the network, where wrong speeds or a misidentified phase move it without spoiling
 * the fit.
 */
function extrapolationErrorM(source: PlanePoint, stations: readonly PlanePoint[]): number {
  const bearings = stations.map(({ x, y }) => Math.atan2(y - source.y, x - source.x)).sort((a, b) => a - b);
  const gap = Math.max(
    ...bearings.map((bearing, i) => (bearings[i + 1] ?? (bearings[0] ?? 0) + 2 * Math.PI) - bearing),
  );
  const nearestM = Math.min(...stations.map(({ x, y }) => Math.hypot(x - source.x, y - source.y)));
  return EXTRAPOLATION_ERROR * nearestM * Math.min(1, Math.max(0, gap / Math.PI - 0.5));
}

function nearestTo(centre: Position, untriggered: readonly UntriggeredStation[]): readonly UntriggeredStation[] {
  const byDistance = untriggered.map((silence) => ({ silence, distanceM: distanceM(centre, silence.position) }));
  return byDistance
    .sort((a, b) => a.distanceM - b.distanceM)
    .slice(0, MAX_UNTRIGGERED)
    .map(({ silence }) => silence);
}

function sample(
  likelihood: OriginLikelihood,
  { wave, arrivalErrorS, reachM }: OriginSearchOptions,
): readonly FittedCell[] {
  const fitted = (x: number, y: number, sizeM: number): FittedCell => {
    const { logWeight, logBound, depthM } = likelihood.fit({ x, y, sizeM });
    return { x, y, sizeM, logWeight, logBound, depthM };
  };
  const cells: FittedCell[] = [];
  const startM = (2 * reachM) / CELLS_ACROSS;
  const half = (CELLS_ACROSS - 1) / 2;
  for (let row = -half; row <= half; row += 1) {
    for (let column = -half; column <= half; column += 1) {
      if (row ** 2 + column ** 2 <= (half + 0.5) ** 2) cells.push(fitted(column * startM, row * startM, startM));
    }
  }
  const smallestM = RESOLUTION * arrivalErrorS * wave.fast_m_s;
  for (let split = 0; split < MAX_SPLITS; split += 1) {
    let best: FittedCell | undefined;
    for (const cell of cells) if (cell.sizeM > smallestM && cell.logBound > (best?.logBound ?? -Infinity)) best = cell;
    if (best === undefined) break;
    const { x, y } = best;
    const [sizeM, step] = [best.sizeM / 2, best.sizeM / 4];
    cells[cells.indexOf(best)] = fitted(x - step, y - step, sizeM);
    cells.push(fitted(x + step, y - step, sizeM), fitted(x - step, y + step, sizeM), fitted(x + step, y + step, sizeM));
  }
  return cells;
}

function meanOf(cells: readonly FittedCell[]) {
  const best = cells.reduce((max, { logWeight }) => Math.max(max, logWeight), -Infinity);
  const sum = { weight: 0, x: 0, y: 0, squares: 0, depthM: 0 };
  for (const { x, y, sizeM, depthM, logWeight } of cells) {
    const weight = Math.exp(logWeight - best);
    sum.weight += weight;
    sum.x += weight * x;
    sum.y += weight * y;
    sum.squares += weight * (x ** 2 + y ** 2 + sizeM ** 2 / 6);
    sum.depthM += weight * depthM;
  }
  const [x, y] = [sum.x / sum.weight, sum.y / sum.weight];
  const errorM = Math.sqrt(Math.max(0, sum.squares / sum.weight - x ** 2 - y ** 2));
  return { x, y, depthM: sum.depthM / sum.weight, errorM };
}
