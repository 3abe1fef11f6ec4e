/**
 * Draws from a distribution over the unit cube by sequential Monte Carlo (Del Moral et al. 2006). Particles start
 * anywhere. The density's exponent then rises from 0 to 1 (tempering); after each step they are resampled, and moved along the
 * differences between each other (ter Braak 2006), which follows narrow peaks and long ridges alike.
 *
 * The same input always gives the same particles, so that a replay publishes the same alert.
 */

export type Point = readonly number[];

export interface Particle {
  readonly point: Point;
  readonly logDensity: number;
}

export interface Density {
  readonly dimensions: number;
  /** Number of stations, a measure of cost. Fewer stations give a wider posterior, which gets more moves. */
  readonly terms: number;
  logAt(point: Point): number;
}

const PARTICLES = 192;
/** Moves per particle and step, times the terms of the density. */
const WORK_PER_STEP = 32;
/** Limit on tempering steps, which bounds CPU time. The last step raises the density's exponent straight to 1. */
const MAX_STEPS = 16;

export function samplePosterior(density: Density) {
  const random = createRandom();
  // More of them at first, so that a small peak is found.
  let particles: Particle[] = [];
  while (particles.length < 5 * sweepsOf(density) * PARTICLES) {
    const point: number[] = [];
    while (point.length < density.dimensions) point.push(random());
    particles.push(evaluate(density, point));
  }
  let [power, logIntegral] = [0, 0];
  for (let step = 1; power < 1; step += 1) {
    const best = Math.max(...particles.map(({ logDensity }) => logDensity));
    const weightsAt = (added: number): number[] => particles.map((one) => Math.exp(added * (one.logDensity - best)));
    let added = 1 - power;
    if (step < MAX_STEPS) while (effectiveCount(weightsAt(added)) < PARTICLES / 2) added /= Math.SQRT2;
    const weights = weightsAt(added);
    logIntegral += added * best + Math.log(sumOf(weights) / weights.length);
    power = added === 1 - power ? 1 : power + added;
    particles = move(density, resample(particles, weights), power, random);
  }
  return { particles, logIntegral };
}

/** Follows a density that has changed little since `points` were drawn from it, at a fraction of the cost. */
export function refinePosterior(density: Density, points: readonly Point[]): Particle[] {
  const random = createRandom(points[0]?.[0]);
  let particles = [...points, ...points].map((point) => evaluate(density, point));
  const history: Particle[] = [];
  while (history.length < 3 * PARTICLES) history.push(...(particles = move(density, particles, 1, random)));
  return history.slice(-PARTICLES);
}

const sweepsOf = ({ terms }: Density): number => Math.max(2, Math.ceil(WORK_PER_STEP / (terms + 4)));

const evaluate = (density: Density, point: Point): Particle => ({ point, logDensity: density.logAt(point) });

/** Metropolis steps, which keep the particles distributed as the density to this power. */
function move(density: Density, before: readonly Particle[], power: number, random: () => number): Particle[] {
  const particles = [...before];
  for (let sweep = 0; sweep < sweepsOf(density); sweep += 1) {
    for (const [index, current] of particles.entries()) {
      const proposed = evaluate(density, propose(current.point, particles, random));
      if (Math.log(random()) < power * (proposed.logDensity - current.logDensity)) particles[index] = proposed;
    }
  }
  return particles;
}

/** Moves some coordinates by a share of the difference of two particles, or now and then one of them anywhere. */
function propose(point: Point, particles: readonly Particle[], random: () => number): Point {
  if (random() < 1 / point.length) return point.with(Math.floor(random() * point.length), random());
  const from = particles[Math.floor(random() * particles.length)]?.point ?? point;
  const to = particles[Math.floor(random() * particles.length)]?.point ?? point;
  const [share, moved] = [Math.min(1, 1.1 * random()) ** 2, random()];
  const next = [...point];
  for (let axis = 0; axis < next.length; axis += 1) {
    if (random() > 0.2 + moved) continue;
    // The cube wraps around.
    const difference = (to[axis] ?? 0) - (from[axis] ?? 0);
    const jitter = (random() - 0.5) / PARTICLES;
    const value = (point[axis] ?? 0) + share * (difference - Math.round(difference) + jitter);
    next[axis] = value - Math.floor(value);
  }
  return next;
}

function resample(particles: readonly Particle[], weights: readonly number[]): Particle[] {
  const spacing = sumOf(weights) / PARTICLES;
  const chosen: Particle[] = [];
  let reached = 0;
  for (const [index, particle] of particles.entries()) {
    reached += weights[index] ?? 0;
    while ((chosen.length + 0.5) * spacing < reached) chosen.push(particle);
  }
  return chosen;
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

const effectiveCount = (weights: readonly number[]): number =>
  sumOf(weights) ** 2 / sumOf(weights.map((weight) => weight ** 2));

/** Xorshift (Marsaglia 2003). It never returns 0 or 1. */
function createRandom(seed = 0.573_586_2): () => number {
  const state = Uint32Array.of((seed * 2 ** 32) | 1);
  return () => {
    let bits = state[0] ?? 1;
    bits ^= bits << 13;
    bits ^= bits >>> 17;
    state[0] = bits ^ (bits << 5);
    return state[0] / 2 ** 32;
  };
}
