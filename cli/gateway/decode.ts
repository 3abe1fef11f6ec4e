import { readTextFile } from '../../platform/files/read-text-file.ts';
import { CaptureReplay } from '../../services/gateway/sources/capture-replay.ts';
import type { DecodedReading, FieldOutcome } from '../../services/gateway/sources/decoder.ts';
import { traitsOf } from '../../services/gateway/sources/drop-codes.ts';
import { quote } from '../../services/gateway/sources/source.ts';
import { printNotice, printResult, type OutputOptions } from '../output/print.ts';
import { currentCommandIo } from '../terminal.ts';

/** Prints one result per line of the file. An invalid line gets a result too, and sets the exit code. */
export function decodeCapture(file: string, options: OutputOptions): void {
  const lines = readTextFile(file).split(/\r\n|\n|\r/);
  while (lines.at(-1)?.trim() === '') lines.pop();
  if (lines.length === 0) printNotice(`warning: ${file} is empty`);
  const replay = new CaptureReplay();
  for (const [index, line] of lines.entries()) {
    const label = `line ${index + 1}:`;
    if (line.trim() === '') {
      printResult(options, { readings: [], dropped: ['The line is empty.'], fields: [] }, []);
      continue;
    }
    const result = replay.decodeLine(line);
    if (typeof result === 'string') {
      printResult(options, { readings: [], dropped: [`The line is invalid: ${result}.`], fields: [] }, []);
      printNotice(`telltale: ${file}, ${label} ${result}`);
      currentCommandIo().exitCode = 1;
      continue;
    }
    const readings = result.readings.map(({ device, metric, value, unit, time }) => ({
      device,
      metric,
      value,
      unit,
      time,
    }));
    const reasons = new Map(
      result.dropped.map(({ code, message }) => [message, traitsOf(code).kind === 'warning' ? 'warning' : 'dropped']),
    );
    const dropped = [...reasons.keys()];
    const { fields: outcomes = [] } = result;
    const fields = outcomes.map(({ device, field, outcome, metric, code }) =>
      outcome === 'stored' ? { device, field, outcome, metric } : { device, field, outcome, code },
    );
    const details = [
      ...describeReadings(result.readings),
      ...describeLosses(outcomes),
      ...dropped.map((reason) => `${reasons.get(reason)}: ${reason}`),
    ];
    if (details.length === 0)
      details.push(result.devices.length > 0 ? `announces ${result.devices.join(', ')}` : 'withdraws an announcement');
    printResult(options, { readings, dropped, fields }, [
      `${label} ${result.source ?? 'unknown format'}`,
      ...details.map((detail) => `  ${detail}`),
    ]);
  }
}

/** One line per metric: a waveform is summarized. */
function describeReadings(readings: readonly DecodedReading[]): string[] {
  const byMetric = new Map<string, { first: DecodedReading; count: number }>();
  for (const reading of readings) {
    const name = `${reading.device} ${reading.metric}`;
    const { first = reading, count = 0 } = byMetric.get(name) ?? {};
    byMetric.set(name, { first, count: count + 1 });
  }
  return [...byMetric].map(([name, { first, count }]) => {
    const value = typeof first.value === 'number' ? Number(first.value.toPrecision(9)) : first.value;
    const time = new Date(Math.round(first.time * 1000)).toISOString();
    const rest = count === 1 ? '' : `, and ${count - 1} more`;
    return `${name} = ${value}${first.unit === null ? '' : ` ${first.unit}`} at ${time}${rest}`;
  });
}

/** One line per field and code, however many lines of a batch have the field. */
function describeLosses(outcomes: readonly FieldOutcome[]): string[] {
  const lost = outcomes.filter(({ outcome }) => outcome === 'lost');
  return [...new Set(lost.map(({ device, field, code }) => `lost: ${quote(field)} of ${device} (${code})`))];
}
