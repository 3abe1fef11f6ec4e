import { UsageFailure } from '../../platform/lifecycle/command-failure.ts';

/** Parses the value of an option such as `--limit` as an integer from 1 to `max`. */
export function parseLimit(option: string, text: string, max: number): number {
  const limit = Number(text);
  if (Number.isInteger(limit) && limit >= 1 && limit <= max) return limit;
  throw new UsageFailure(`${option} must be an integer from 1 to ${max}`);
}
