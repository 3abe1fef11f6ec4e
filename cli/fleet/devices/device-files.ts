import type { DeviceImportResult, ImportChange } from '../../../contracts/api/device-files.ts';
import { exportDevices } from '../../../control/fleet/device-files/export-devices.ts';
import { importDevices } from '../../../control/fleet/device-files/import-devices.ts';
import { EMBEDDED_DATABASE_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printNotice, printLines, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { printFleetWarnings } from './warn-about-fleet.ts';

const NEVER_ABORTED = new AbortController().signal;

/** Imports a device CSV. Enrolment tokens for new devices go to stdout and the summary to stderr. */
export async function importDeviceFile(
  file: string,
  options: OutputOptions & { readonly dryRun?: boolean },
): Promise<void> {
  const content = readFileBytes(file);
  const result = await withCommandStores(async (stores) =>
    importDevices(stores, localOperator(), content, {
      signal: NEVER_ABORTED,
      shutdown: NEVER_ABORTED,
      pace: EMBEDDED_DATABASE_BUDGET,
      savedPlan: undefined,
      isDryRun: options.dryRun === true,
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
  if (options.json !== true) printImportWarnings(imported);
  if (options.dryRun === true) return printPreview(imported, options);
  const rows = tokens.map(({ device, token }) => [device, token]);
  printResult(options, imported, rows.length === 0 ? [] : formatCsv(['id', 'enrolment_token'], rows));
  if (options.json !== true)
    printNotice(`${formatCountWithVerb(devices, 'device')} imported: ${added} new, ${changed} changed`);
  await printFleetWarnings(imported.warnings);
}

function printImportWarnings(result: DeviceImportResult): void {
  const { ignored_columns: ignored, line_warnings: warnings = [], line_warning_count: count = 0 } = result;
  printWarnings([
    ...(ignored.length === 0 ? [] : [`ignored columns: ${ignored.join(', ')}`]),
    ...warnings.map(({ line, detail }) => `line ${line}: ${detail}`),
    ...(count > warnings.length ? [`${count - warnings.length} more warnings are not listed`] : []),
  ]);
}

function printPreview(result: DeviceImportResult, options: OutputOptions): void {
  const { added, changed, unchanged = 0, changes = [] } = result;
  const unlisted = added + changed - changes.length;
  printResult(options, result, [
    ...changes.map(describeChange),
    ...(unlisted > 0 ? [`and ${unlisted} more`] : []),
    `dry run, nothing was stored: ${added} new, ${changed} changed, ${unchanged} unchanged`,
  ]);
}

function describeChange({ device, before, after }: ImportChange): string {
  const fields = Object.entries(after).flatMap(([field, value]) => {
    if (before !== null) return `${field} ${JSON.stringify(before[field])} -> ${JSON.stringify(value)}`;
    return value === null || JSON.stringify(value) === '[]' ? [] : `${field} ${JSON.stringify(value)}`;
  });
  return `${before === null ? 'add   ' : 'change'} ${device}: ${fields.join(', ')}`;
}

export async function exportDeviceFile({ json, bom }: OutputOptions & { readonly bom?: boolean }): Promise<void> {
  await withCommandStores(async (stores) => {
    for await (const chunk of exportDevices(stores, localOperator(), json === true ? 'ndjson' : 'csv', bom)) {
      const lines = chunk.split(/\r?\n/).filter((line) => line !== '');
      if (lines.length > 0) printLines(lines);
    }
  });
}
