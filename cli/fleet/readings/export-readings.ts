import type { ReadingsExportQuery, SeismicFormat } from '../../../contracts/api/records.ts';
import { fdsnNetworkSetting } from '../../../contracts/operations/fdsn-network.ts';
import {
  INCOMPLETE_EXPORT_LINE,
  planReadingsExport,
  resolveExportPeriod,
  startReadingsExport,
} from '../../../control/fleet/records/export-readings.ts';
import type { RecordStores } from '../../../control/fleet/records/retention-limits.ts';
import { narrowToZone } from '../../../control/fleet/records/select-series.ts';
import {
  listTestStations,
  planAlertExport,
  planPeriodExport,
  startSeismicExport,
} from '../../../control/seismic/export-file.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { readPublishedFdsnNetwork } from '../../../platform/redis/fdsn-network-report.ts';
import { localOperator } from '../../operator.ts';
import { printWarnings } from '../../output/print.ts';
import { isStdoutTerminal, writeFileAtomically, writeToStdout } from '../../output/write-parts.ts';
import { withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { commandEnvironment } from '../../terminal.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { checkExportOptions, parseExportQuery, type ExportOptions } from './export-options.ts';

const MAX_NAMED = 5;

/** @param isSet whether an option was given, rather than left at its default */
export async function exportReadings(
  devices: readonly string[],
  options: ExportOptions,
  isSet: (option: string) => boolean,
): Promise<void> {
  const format = checkExportOptions(options, (input) => (input === 'devices' ? devices.length > 0 : isSet(input)));
  const { alert, output } = options;
  if (format === 'miniseed' && output === undefined && isStdoutTerminal())
    throw new UsageFailure('miniSEED is binary: name a file with --output, or redirect the output');
  const query = parseExportQuery(devices, options);
  await withDatabaseAndOptionalRedis(async (stores) => {
    const start = () => (format === 'csv' ? startCsv(stores, query) : startSeismic(stores, format, query, alert));
    if (output !== undefined) await writeFileAtomically(output, start);
    else await writeToStdout(await start(), format === 'csv' ? INCOMPLETE_EXPORT_LINE : '');
  });
}

async function startCsv(stores: RecordStores, query: ReadingsExportQuery) {
  const plan = unwrapOutcome(await planReadingsExport(stores, localOperator(), query));
  warnOfRetention(plan.retainedFrom);
  return unwrapOutcome(await startReadingsExport(stores, localOperator(), plan));
}

async function startSeismic(opened: RecordStores, format: SeismicFormat, query: ReadingsExportQuery, alert?: string) {
  const stores = { ...opened, network: await findNetwork(opened) };
  const actor = localOperator();
  const { fromMs, toMs } = unwrapOutcome(resolveExportPeriod(query));
  const devices = unwrapOutcome(await narrowToZone(stores.database, actor, query));
  // `--to` is exclusive, and times have microseconds.
  const period = { format, devices, startMs: fromMs, endMs: toMs - 0.001 };
  const plan = unwrapOutcome(
    alert === undefined
      ? await planPeriodExport(stores, actor, period)
      : await planAlertExport(stores, actor, alert, format),
  );
  const parts = unwrapOutcome(await startSeismicExport(stores, actor, plan));
  warnOfRetention(plan.retainedFrom);
  if (plan.alert !== undefined && plan.alert.status !== 'Actual')
    printWarnings([`this alert has the status ${plan.alert.status}: it is not a real earthquake`]);
  const tests = await listTestStations(stores, actor, plan);
  if (tests.length > 0) {
    const names = `${tests.slice(0, MAX_NAMED).join(', ')}${tests.length > MAX_NAMED ? ' and others' : ''}`;
    printWarnings([`the file includes demo, test or exercise devices, which must not be distributed: ${names}`]);
  }
  if (plan.recordingUntil !== null)
    printWarnings([`the waveforms run until ${plan.recordingUntil}: export again then for all of them`]);
  if (plan.areStationsPending)
    printWarnings(['only the stations that triggered are listed so far: export again in a minute for the others']);
  return parts;
}

/** The command's own setting, or else the API's, so that files match the web services. */
async function findNetwork({ redis }: RecordStores): Promise<string> {
  const code = commandEnvironment()['TELLTALE_FDSN_NETWORK'] || (redis && (await readPublishedFdsnNetwork(redis)));
  if (code === undefined)
    printWarnings([`the API's network code is unknown: set TELLTALE_FDSN_NETWORK unless it is XX`]);
  const settings = { shape: { TELLTALE_FDSN_NETWORK: fdsnNetworkSetting }, foreignPrefixes: ['TELLTALE_'] };
  return loadConfig(settings, { TELLTALE_FDSN_NETWORK: code }).TELLTALE_FDSN_NETWORK;
}

function warnOfRetention(retainedFrom: string | null): void {
  if (retainedFrom !== null)
    printWarnings([`readings before ${retainedFrom} are past their retention period and may be missing`]);
}
