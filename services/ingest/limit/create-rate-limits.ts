import type { RateLimitPolicy } from '../../../core/limits/gcra.ts';
import type { IngestRateLimitPolicies } from './rate-limiter.ts';

export interface RequestRatesPerS {
  readonly device: number;
  /** Overrides of the device rate, by device class. */
  readonly byClass: ReadonlyMap<string, number>;
  readonly address: number;
  readonly overall: number;
}

const SUSTAINED_S = 60;
/** After a brief outage a device may catch up at twice its rate, within its per-minute quota. */
const BURST_FACTOR = 2;

export function createRateLimits({ device, byClass, address, overall }: RequestRatesPerS): IngestRateLimitPolicies {
  const classes = new Map([...byClass].map(([name, rate]) => [name, devicePolicies(rate)]));
  const others = devicePolicies(device);
  return {
    device: (deviceClass) => classes.get(deviceClass) ?? others,
    address: [{ name: 'address', quota: BURST_FACTOR * address, windowS: BURST_FACTOR }],
    overall: [{ name: 'overall', quota: BURST_FACTOR * overall, windowS: BURST_FACTOR }],
  };
}

function devicePolicies(ratePerS: number): readonly RateLimitPolicy[] {
  return [
    { name: 'burst', quota: BURST_FACTOR * ratePerS, windowS: 1 },
    { name: 'sustained', quota: SUSTAINED_S * ratePerS, windowS: SUSTAINED_S },
  ];
}
