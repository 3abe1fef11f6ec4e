import { exportDevices } from '../../../control/fleet/device-files/export-devices.ts';
import { importDevices } from '../../../control/fleet/device-files/import-devices.ts';
import { EMBEDDED_DATABASE_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printNotice, printLines, printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { printFleetWarnings } from './warn-about-fleet.ts';

const NEVER_ABORTED = new AbortController().signal;

/** Imports a device CSV. Enrolment tokens for new devices go to stdout and the summary to stderr. */
export async function importDeviceFile(file: string, options: OutputOptions): Promise<void> {
  const content = readFileBytes(file);
  const result = await withCommandStores(async (stores) =>
    importDevices(stores, localOperator(), content, {
      ...{ signal: NEVER_ABORTED, shutdown: NEVER_ABORTED, pace: EMBEDDED_DATABASE_BUDGET, savedPlan: undefined },
      reportProgress: () => Promise.resolve(),
      savePlan: () => Promise.resolve(),
    }),
  );
  if (result === undefined) throw new Error('the import was aborted unexpectedly');
  const imported = unwrapOutcome(result);
  const { mistakes, mistake_count: errorCount, devices, added, changed, tokens } = imported;
  if (errorCount > 0) {
    const lines = mistakes.map(
      ({ line, column, detail }) => `  line ${line}${column === null ? '' : `, ${column}`}: ${detail}`,
    );
    throw new CommandFailure(`${file}: nothing was registered\n${lines.join('\n')}`, { code: 'schema-invalid' });
  }
  const rows = tokens.map(({ device, token }) => [device, token]);
  printResult(options, imported, rows.length === 0 ? [] : formatCsv(['id', 'enrolment_token'], rows));
  if (options.json !== true)
    printNotice(`${formatCountWithVerb(devices, 'device')} imported: ${added} new, ${changed} changed`);
  await printFleetWarnings();
}

export async function exportDeviceFile({ json }: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    for await (const chunk of exportDevices(stores, localOperator(), json === true ? 'ndjson' : 'csv')) {
      const lines = chunk.split(/\r?\n/).filter((line) => line !== '');
      if (lines.length > 0) printLines(lines);
    }
  });
}
