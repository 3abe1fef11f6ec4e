import { newMaintenanceSchema, MAX_MAINTENANCE_DAYS } from '../../../contracts/operations/device-action.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { selectDevices, validateSelection, type DeviceSelector } from './set-device-state.ts';

export interface MaintenanceOptions extends OutputOptions, DeviceSelector {
  readonly for?: string;
  readonly note?: string;
  readonly end?: boolean;
}

/** Implements `devices maintenance`. */
export async function setMaintenance(ids: readonly string[], options: MaintenanceOptions): Promise<void> {
  validateSelection(ids, options, '--zone, --tag or --prefix');
  if ((options.for === undefined) !== (options.end === true))
    throw new UsageFailure('give either --for, such as --for 2h, or --end');
  const period = options.for === undefined ? undefined : parsePeriod(options.for, options.note);
  let devices: readonly string[] = [];
  await applyRegistryChange(async (stores) => {
    const selected = await selectDevices(stores, ids, options);
    devices = selected.filter((each) => ids.length > 0 || each.retired_at === null).map(({ device }) => device);
    const action = period
      ? ({ action: 'start-maintenance', ...period } as const)
      : ({ action: 'end-maintenance' } as const);
    return await changeDevices(stores, localOperator(), devices, action);
  });
  const state = period ? `in maintenance until ${period.ends_at}` : 'out of maintenance';
  printConfirmation(
    options,
    { devices, ends_at: period?.ends_at ?? null },
    `${formatCountWithVerb(devices.length, 'device')} ${state}`,
  );
}

function parsePeriod(duration: string, note: string | undefined) {
  const durationMs = parseDurationMs(duration);
  if (durationMs <= 0 || durationMs > MAX_MAINTENANCE_DAYS * 86_400_000)
    throw new UsageFailure(`--for must be more than 0s and at most ${MAX_MAINTENANCE_DAYS}d`);
  const input = { ends_at: new Date(Date.now() + durationMs).toISOString(), note };
  return unwrapOutcome(parseInput(newMaintenanceSchema, input));
}
