import { once } from 'node:events';
import { Writable } from 'node:stream';
import { readingsExportSchema } from '../../../contracts/api/records.ts';
import {
  INCOMPLETE_EXPORT_LINE,
  planReadingsExport,
  startReadingsExport,
} from '../../../control/fleet/records/export-readings.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printWarnings, type OutputOptions } from '../../output/print.ts';
import { withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { currentCommandIo } from '../../terminal.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface ExportOptions extends OutputOptions {
  readonly metric?: readonly string[];
  readonly from: string;
  readonly to?: string;
  readonly timeZone: string;
  readonly separator: string;
}

export async function exportReadings(devices: readonly string[], options: ExportOptions): Promise<void> {
  const { metric, from, to, timeZone, separator, json } = options;
  if (json === true) throw new UsageFailure('an export is CSV: for JSON, use "telltale readings <device> --json"');
  const query = parseInput(readingsExportSchema, {
    ...{ device: devices.length === 0 ? undefined : devices, metric, time_zone: timeZone, separator },
    ...{ from: resolveDuration(from), to: to === undefined ? undefined : resolveDuration(to) },
  });
  if (!query.ok) {
    const { errors = [] } = query.error;
    const optionOf = (pointer: string): string => `--${pointer.split('/')[1]?.replace('_', '-') ?? ''}`;
    throw new UsageFailure(
      errors.map(({ pointer, detail }) => `${optionOf(pointer).replace('--device', 'device:')} ${detail}`).join('; '),
    );
  }
  await withDatabaseAndOptionalRedis(async (stores) => {
    const plan = unwrapOutcome(await planReadingsExport(stores, localOperator(), query.value));
    if (plan.retainedFrom !== null) {
      printWarnings([`readings before ${plan.retainedFrom} are past their retention period and may be missing`]);
    }
    const parts = unwrapOutcome(await startReadingsExport(stores, localOperator(), plan));
    const { stdout } = currentCommandIo();
    try {
      for await (const part of parts) {
        if (stdout.write(part) === false && stdout instanceof Writable) await once(stdout, 'drain');
      }
    } catch (error) {
      stdout.write(INCOMPLETE_EXPORT_LINE);
      throw error;
    }
  });
}

/** Converts a duration before now, such as `7d`, to a timestamp; leaves anything else as it is. */
function resolveDuration(text: string): string {
  return /^\d{1,6}[smhd]$/.test(text) ? new Date(Date.now() - parseDurationMs(text)).toISOString() : text;
}
