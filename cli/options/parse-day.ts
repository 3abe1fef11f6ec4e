import { z } from 'zod';
import { UsageFailure } from '../../platform/lifecycle/command-failure.ts';

/** The start of a UTC day, in Unix milliseconds. `Date.parse` alone would read 31 February as 3 March. */
export function parseDay(flag: string, text: string): number {
  if (!z.iso.date().safeParse(text).success) throw new UsageFailure(`${flag} ${text} is not a date such as 2026-01-01`);
  return Date.parse(text);
}
