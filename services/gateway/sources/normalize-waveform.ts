/** The rules for a waveform: its time, samples that were received before, and missing ones. */
import { checkTime, roundTime } from './date-value.ts';
import { dropExcessMetric } from './keep-value.ts';
import type { SourceWaveform } from './source.ts';
import { drop, type NormalizeContext, type Verdict } from './verdict.ts';

const RECENT_SPANS = 64;

export function normalizeWaveform(waveform: SourceWaveform, context: NormalizeContext): Verdict {
  const { metric: name, unit, time: start, rateHz, samples } = waveform;
  const { device, table, readings } = context;
  const untimely = checkTime(start, name, context);
  if (untimely !== undefined) return untimely;
  const metric = table.metrics.assign(device, { key: name, metric: name }, { unit, kind: 'number', rateHz });
  if (metric === undefined) return dropExcessMetric(name, context);
  // Half a sample of margin: start times are rounded to milliseconds.
  const span = [start - 0.5 / rateHz, start + (samples.length - 0.5) / rateHz] as const;
  const overlaps = metric.recent.filter(([from, to]) => from < span[1] && to > span[0]);
  let repeated = 0;
  let missing = 0;
  for (const [index, value] of samples.entries()) {
    const time = roundTime(start + index / rateHz);
    if (Number.isNaN(value)) missing += 1;
    else if (overlaps.some(([from, to]) => time > from && time < to)) repeated += 1;
    else readings.push({ device: device.id, metric: metric.name, value, unit, time, timeSource: 'source' });
  }
  if (repeated < samples.length && metric.recent.push(span) > RECENT_SPANS) metric.recent.shift();
  let verdict: Verdict = {};
  if (repeated > 0) verdict = drop(context, 'repeat', `${repeated} samples of ${name} were already received.`, name);
  if (missing > 0) verdict = drop(context, 'no_value', `${missing} samples of ${name} are not numbers.`, name);
  return repeated + missing < samples.length ? { metric: metric.name } : verdict;
}
