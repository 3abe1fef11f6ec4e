import type { ReadingsFileOptions, WantedMetrics } from '../../cli/alerting/backtest/readings/options.ts';
import { readReadings } from '../../cli/alerting/backtest/readings/read-readings.ts';
import { textSourceOf } from '../../cli/alerting/backtest/readings/text-source.ts';

/** Reads a text as `telltale rules test --readings` reads a file. */
export function parseReadingsFile(
  text: string,
  file: string,
  options: ReadingsFileOptions = {},
  wanted: WantedMetrics = new Map(),
) {
  const { readings, decisions } = readReadings(textSourceOf(text, file), { options, wanted });
  return { readings: [...readings], notes: decisions.notes, warnings: decisions.warnings };
}
