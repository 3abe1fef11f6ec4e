import { runLoadStep, type Bottleneck, type LoadStepResult, type LoadStepContext } from './load-step.ts';

export interface RampPlan {
  readonly firstNetworks: number;
  readonly maxNetworks: number;
  /** Load multiplier between steps. */
  readonly factor: number;
  /** `tryS` is the duration of each ramp step; `holdS` that of the final measurement. */
  readonly tryS: number;
  readonly holdS: number;
}

export interface MaxThroughput {
  readonly held: LoadStepResult;
  /** The first stage to fall behind at higher load; undefined if the maximum load was sustained. */
  readonly firstLimit: Bottleneck | undefined;
}

/** Reduced load that drains the backlog after an overload, so that it does not affect the next step. */
const REST = { factor: 0.5, seconds: 8, atMost: 8 };
/** Back-off factor: a load sustained for seconds may not be sustainable for a minute. */
const STEP_BACK = 0.92;
const ATTEMPTS = 5;

/** Ramps up the load until a stage falls behind, then measures the highest sustainable load. */
export async function findMaxThroughput(
  parts: LoadStepContext,
  plan: RampPlan,
  progress: (line: string) => void,
): Promise<MaxThroughput> {
  const print = (stretch: LoadStepResult, seconds: number): void => progress(describe(stretch, seconds));
  let networks = plan.firstNetworks;
  let firstLimit: Bottleneck | undefined;
  for (let next = networks; firstLimit === undefined && next <= plan.maxNetworks;) {
    const tried = await runLoadStep(parts, next, plan.tryS);
    print(tried, plan.tryS);
    firstLimit = tried.behind;
    if (firstLimit === undefined) networks = next;
    next = Math.ceil(next * plan.factor);
  }
  for (let attempt = 1; ; attempt += 1) {
    if (firstLimit !== undefined) networks = Math.floor(networks * STEP_BACK);
    if (firstLimit !== undefined) await rest(parts, Math.ceil(networks * REST.factor));
    const held = await runLoadStep(parts, networks, plan.holdS);
    print(held, plan.holdS);
    if (held.behind === undefined || attempt === ATTEMPTS) return { held, firstLimit: firstLimit ?? held.behind };
    firstLimit = held.behind;
  }
}

async function rest(parts: LoadStepContext, networks: number): Promise<void> {
  for (let time = 0; time < REST.atMost; time += 1) {
    const { behind } = await runLoadStep(parts, networks, REST.seconds);
    if (behind === undefined) return;
  }
}

function describe({ readingsPerS, behind, detectLagS, storeLagS }: LoadStepResult, seconds: number): string {
  const lags = `detection ${detectLagS.toFixed(1)} s and storing ${storeLagS.toFixed(1)} s behind at most`;
  return `${Math.round(readingsPerS)} readings/s for ${seconds} s: ${lags}${behind === undefined ? '' : `; too much for ${behind}`}`;
}
