import { UsageFailure } from '../../platform/lifecycle/command-failure.ts';
import { parseDurationMs } from './duration.ts';

const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?(?:Z|[+-]\d{2}:\d{2})$/;

/** `Date.parse` drops the digits after the milliseconds. */
export function parseTimestampUs(text: string): number {
  return Date.parse(text) * 1000 + Number((/\.\d{3}(\d{1,3})/.exec(text)?.[1] ?? '').padEnd(3, '0'));
}

/** Parses a timestamp, or a duration before now such as `1h`, into Unix microseconds. */
export function parseTimeOption(option: string, text: string | undefined, nowMs: number): number | undefined {
  if (text === undefined) return undefined;
  const timeUs = TIME.test(text) ? parseTimestampUs(text) : NaN;
  if (!Number.isNaN(timeUs)) return timeUs;
  if (/^\d+[smhd]$/.test(text)) return (nowMs - parseDurationMs(text)) * 1000;
  throw new UsageFailure(
    `${option} ${text} is not a valid time: use a timestamp with an offset, such as 2026-11-22T10:00:00Z, or a duration, such as 1h`,
  );
}
