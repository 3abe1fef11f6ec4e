import { exportDevices } from '../../../control/fleet/device-files/export-devices.ts';
import { importDevices } from '../../../control/fleet/device-files/import-devices.ts';
import { EMBEDDED_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { counted } from '../../output/counted.ts';
import { tellAside, tellLines, tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { tellFleetWarnings } from './warn-about-fleet.ts';

const NEVER = new AbortController().signal;

/** Tokens of new devices are what is asked for; the rest is said beside them. */
export async function importDeviceFile(file: string, options: OutputOptions): Promise<void> {
  const content = readFileBytes(file);
  const result = await withStores(async (stores) =>
    importDevices(stores, localOperator(), content, {
      ...{ signal: NEVER, ending: NEVER, pace: EMBEDDED_BUDGET, savedPlan: undefined },
      tell: () => Promise.resolve(),
      savePlan: () => Promise.resolve(),
    }),
  );
  if (result === undefined) throw new Error('nobody stops it');
  const imported = takeOutcome(result);
  const { mistakes, mistake_count: wrong, devices, added, changed, tokens } = imported;
  if (wrong > 0) {
    const lines = mistakes.map(
      ({ line, column, detail }) => `  line ${line}${column === null ? '' : `, ${column}`}: ${detail}`,
    );
    throw new CommandFailure(`${file}: nothing is registered\n${lines.join('\n')}`, { code: 'schema-invalid' });
  }
  const rows = tokens.map(({ device, token }) => [device, token]);
  tellResult(options, imported, rows.length === 0 ? [] : formatCsv(['id', 'enrolment_token'], rows));
  if (options.json !== true) tellAside(`${counted(devices, 'device')} imported: ${added} new, ${changed} changed`);
  await tellFleetWarnings();
}

export async function exportDeviceFile({ json }: OutputOptions): Promise<void> {
  await withStores(async (stores) => {
    for await (const piece of exportDevices(stores, localOperator(), json === true ? 'ndjson' : 'csv')) {
      const lines = piece.split(/\r?\n/).filter((line) => line !== '');
      if (lines.length > 0) tellLines(lines);
    }
  });
}
