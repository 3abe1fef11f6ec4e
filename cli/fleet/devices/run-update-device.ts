import { deviceUpdateSchema } from '../../../contracts/operations/device.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { parseInput, errorOutcome } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, type OutputOptions, printWarnings } from '../../output/print.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { DEVICE_OPTION_NAMES } from './add-device.ts';
import { parsePosition, type PositionOptions } from './position-option.ts';

interface DescribeOptions extends OutputOptions, PositionOptions {
  /** False if `--no-position` was given. */
  readonly position?: boolean;
  readonly site?: string;
  readonly owner?: string;
  readonly name?: string;
  readonly status?: string;
  readonly tag?: readonly string[];
  /** False if `--no-tags` was given. */
  readonly tags?: boolean;
  readonly reportInterval?: string;
}

/** Implements `devices describe`. The device's keys stay as they are. */
export async function runUpdateDevice(deviceId: string, options: DescribeOptions): Promise<void> {
  if (options.tags === false && options.tag !== undefined) {
    throw new UsageFailure('--tag and --no-tags cannot be used together');
  }
  const position = parsePosition(options);
  if (options.position === false && position.lat !== undefined) {
    throw new UsageFailure('--lat and --no-position cannot be used together');
  }
  const input = {
    ...(options.position === false ? { lat: null, lon: null } : position),
    site: options.site === '' ? null : options.site,
    owner: options.owner === '' ? null : options.owner,
    name: options.name,
    status: options.status,
    tags: options.tags === false ? [] : options.tag,
    report_interval_s: parseInterval(options.reportInterval),
  };
  const change = unwrapOutcome(parseInput(deviceUpdateSchema, input), {
    ...DEVICE_OPTION_NAMES,
    report_interval_s: '--report-interval',
  });
  if (Object.values(change).every((value) => value === undefined)) {
    throw new UsageFailure(
      'nothing to change: give --name, --lat and --lon, --no-position, --site, --owner, --status, --tag, --no-tags or --report-interval',
    );
  }
  const {
    name,
    status,
    tags,
    report_interval_s: intervalS,
    warnings,
  } = await applyRegistryChange(async (stores) => {
    const outcome = await updateDevice(stores, localOperator(), deviceId, change);
    if (outcome.ok || outcome.error.code !== 'not-found') return outcome;
    return errorOutcome('not-found', `no device has the id ${deviceId}`);
  });
  printConfirmation(
    options,
    {
      device: deviceId,
      ...(name !== null && { name }),
      status,
      tags,
      ...(intervalS !== null && { report_interval_s: intervalS }),
    },
    `${deviceId} is updated`,
  );
  printWarnings(warnings);
}

function parseInterval(text: string | undefined): number | null | undefined {
  if (text === undefined) return undefined;
  return text === 'auto' ? null : parseDurationMs(text) / 1000;
}
