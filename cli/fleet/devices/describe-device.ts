import { deviceChangeSchema } from '../../../contracts/operations/device.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { parseInput, rejectWith } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellDone, type OutputOptions } from '../../output/tell.ts';
import { applyChange } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { DEVICE_OPTIONS } from './add-device.ts';

interface DescribeOptions extends OutputOptions {
  readonly name?: string;
  readonly status?: string;
  readonly tag?: readonly string[];
  /** False: none. */
  readonly tags?: boolean;
  readonly reportInterval?: string;
}

/** Changes what rules and alerts make of a device. */
export async function describeDevice(deviceId: string, options: DescribeOptions): Promise<void> {
  if (options.tags === false && options.tag !== undefined) {
    throw new UsageFailure('--tag gives tags and --no-tags takes all away: keep one');
  }
  const said = {
    name: options.name,
    status: options.status,
    tags: options.tags === false ? [] : options.tag,
    report_interval_s: parseInterval(options.reportInterval),
  };
  const described = takeOutcome(parseInput(deviceChangeSchema, said), {
    ...DEVICE_OPTIONS,
    report_interval_s: '--report-interval',
  });
  if (Object.values(described).every((value) => value === undefined)) {
    throw new UsageFailure('nothing to change: give --name, --status, --tag, --no-tags or --report-interval');
  }
  const {
    name,
    status,
    tags,
    report_interval_s: intervalS,
  } = await applyChange(async (stores) => {
    const outcome = await updateDevice(stores, localOperator(), deviceId, described);
    if (outcome.ok || outcome.error.code !== 'not-found') return outcome;
    return rejectWith('not-found', `no device has the id ${deviceId}`);
  });
  tellDone(
    options,
    {
      device: deviceId,
      ...(name !== null && { name }),
      status,
      tags,
      ...(intervalS !== null && { report_interval_s: intervalS }),
    },
    `${deviceId} is changed`,
  );
}

function parseInterval(text: string | undefined): number | null | undefined {
  if (text === undefined) return undefined;
  return text === 'auto' ? null : parseDuration(text) / 1000;
}
