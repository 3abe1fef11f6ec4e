import { newCalibrationSchema } from '../../../contracts/api/calibrations.ts';
import { listCalibrations, listDeviceCalibrations } from '../../../control/fleet/calibrations/list-calibrations.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { findDeviceRecord } from '../../../control/fleet/devices/device-directory.ts';
import { parseInput } from '../../../control/outcome.ts';
import { addOffset, MAX_READING_AGE_MS } from '../../../core/records/calibration.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { waitForProjection, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export type CalibrateOptions = OutputOptions &
  Partial<Record<'offset' | 'reference' | 'reading' | 'unit' | 'calibratedOn' | 'certificate' | 'dueOn', string>>;

const COLUMNS = ['metric', 'offset', 'calibrated_on', 'due_on', 'in_force_from', 'ended_at', 'certificate'] as const;

export async function calibrateDevice(device: string, metric: string, options: CalibrateOptions): Promise<void> {
  const [offset, reference, reading] = (['offset', 'reference', 'reading'] as const).map((name) => {
    const text = options[name];
    if (text !== undefined && !/^[+-]?\d*\.?\d+(e-?\d+)?$/.test(text))
      throw new UsageFailure(`--${name} must be a number such as -0.3`);
    return text === undefined ? text : Number(text);
  });
  if ((offset === undefined) === (reference === undefined))
    throw new UsageFailure('give either --reference or --offset');
  const { calibratedOn, certificate, dueOn } = options;
  const given = { metric, offset: 0, calibrated_on: calibratedOn, certificate, due_on: dueOn };
  const input = unwrapOutcome(parseInput(newCalibrationSchema, given), { metric: 'the metric' });
  await withCommandStores(async (stores) => {
    const { metrics } = unwrapOutcome(await findDeviceRecord(stores, localOperator(), device));
    const probe = metrics.find((each) => each.metric === metric);
    const stored = probe?.unit ?? '';
    const { unit = stored } = options;
    const toShown = converterBetween(stored, unit);
    if (probe && !toShown) throw new UsageFailure(`--unit must fit ${stored}, as degF fits Cel`);
    const raw = reading ?? toShown?.convert(Number(probe?.value ?? NaN)) ?? NaN;
    if (probe && (offset ?? reading) === undefined && !(Date.now() - Date.parse(probe.time ?? '') < MAX_READING_AGE_MS))
      throw new UsageFailure('no recent reading to compare with: give --reading');
    const change = offset ?? addOffset(reference ?? 0, -raw);
    const replaced = (await listCalibrations(stores.database, [device])).find(
      (each) => each.metric === metric && !each.ended_at,
    );
    const outcome = await recordCalibration(stores, localOperator(), device, {
      ...input,
      offset: change / (toShown?.scale(1) ?? 1),
    });
    const {
      result: { warnings = [], ...result },
      registryVersion,
    } = unwrapOutcome(outcome, {
      metric: '',
      ...(offset === undefined && { offset: `the offset (${change} ${unit})` }),
    });
    await waitForProjection(stores.redisUrl, registryVersion);
    printConfirmation(
      options,
      result,
      `${metric} of ${device} has the offset ${change} ${unit} from ${result.in_force_from}`,
    );
    if (replaced) printNotice(`it replaces ${toShown?.scale(replaced.offset)} ${unit} (${replaced.certificate})`);
    if (!Number.isNaN(raw))
      printNotice(
        `the raw reading ${raw} ${unit}${reading === undefined ? ` of ${probe?.time}` : ''} would now read ${addOffset(raw, change)}; rules use the offset from the probe's next message`,
      );
    const shown = probe?.display_unit ?? stored;
    const isInDoubt = options.unit === undefined && shown !== stored;
    const doubt = `these numbers were taken as ${stored}, but ${metric} is shown in ${shown}: if you meant that, run the command again with --unit ${shown}`;
    printWarnings(isInDoubt ? [doubt, ...warnings] : warnings);
  });
}

export async function warnOfEndedCalibrations(device: string): Promise<void> {
  const all = await withCommandStores(({ database }) => listCalibrations(database, [device]));
  for (const [metric, last] of new Map(all.map((each) => [each.metric, each]))) {
    if (Date.parse(last.ended_at ?? '') > Date.now())
      printNotice(
        `warning: the calibration of ${metric} ends. If the probe is the same, keep it: telltale devices calibrate ${device} ${metric} --offset ${last.offset} --calibrated-on ${last.calibrated_on} --due-on ${last.due_on} --certificate '${last.certificate.replaceAll("'", `'"'"'`)}'`,
      );
  }
}

export async function printCalibrations(device: string, options: OutputOptions): Promise<void> {
  const { items } = unwrapOutcome(
    await withCommandStores((stores) => listDeviceCalibrations(stores, localOperator(), device)),
  );
  const rows = items.map((each) => COLUMNS.map((column) => String(each[column] ?? '')));
  printResult(options, { calibrations: items }, formatTable(COLUMNS, rows));
}
