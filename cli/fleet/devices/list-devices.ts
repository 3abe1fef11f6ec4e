import { explainTagName, explainZoneName } from '../../../core/detection/rules/rule-validation.ts';
import { listDevices as list, type DeviceListEntry } from '../../../control/fleet/devices/device-directory.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { loadClockSkewSummary } from '../../../control/fleet/devices/clock-skew.ts';

import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { tellAside, tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { describeClocksOff, FURTHEST, SET_CLOCKS } from './describe-clocks.ts';

const MOST_LISTED = 100_000;

interface ListOptions extends OutputOptions {
  readonly zone?: string;
  readonly tag?: string;
  readonly disabled?: boolean;
  readonly retired?: boolean;
  readonly after?: string;
  readonly limit: string;
}

export async function listDevices(options: ListOptions): Promise<void> {
  const { zone, tag, disabled, retired, after } = options;
  const limit = Number(options.limit);
  if (!Number.isInteger(limit) || limit < 1 || limit > MOST_LISTED) {
    throw new UsageFailure(`--limit is from 1 to ${MOST_LISTED}`);
  }
  refuseName('--zone', zone, explainZoneName);
  refuseName('--tag', tag, explainTagName);
  const { devices, total, clocks } = await withStores(async ({ database }) => ({
    ...(await list({ database }, localOperator(), { zone, tag, disabled, retired, after, limit })),
    clocks: await loadClockSkewSummary(database, FURTHEST),
  }));
  tellResult(options, { total, devices }, devices.length === 0 ? ['no such device'] : format(devices));
  if (options.json !== true && devices.length === limit) {
    tellAside(`limit reached; for more devices, raise --limit or add --after ${devices.at(-1)?.device ?? ''}`);
  }
  const off = describeClocksOff(clocks);
  if (options.json !== true && off !== undefined) tellAside(`warning: ${off}; ${SET_CLOCKS}`);
}

/** Nothing has such a name, which is not to look like nothing that is there. */
function refuseName(option: string, name: string | undefined, explain: (name: string) => string | undefined): void {
  const mistake = name === undefined ? undefined : explain(name);
  if (mistake !== undefined) throw new UsageFailure(`${option} ${mistake}`);
}

function format(devices: readonly DeviceListEntry[]): readonly string[] {
  const hasNames = devices.some(({ name }) => name !== null);
  const rows = devices.map((each) => [
    each.device,
    ...(hasNames ? [each.name ?? ''] : []),
    standingOf(each),
    each.lat === null || each.lon === null ? '' : `${each.lat.toFixed(4)},${each.lon.toFixed(4)}`,
    each.heard_at?.replace(/\.\d+Z$/, 'Z') ?? 'never',
    each.site ?? '',
    each.zones.join(' '),
    each.tags.join(' '),
  ]);
  const heads = ['device', ...(hasNames ? ['name'] : []), 'status', 'position', 'heard', 'site', 'zones', 'tags'];
  return formatTable(heads, rows);
}

function standingOf({ disabled, retired_at: retiredAt, status }: DeviceListEntry): string {
  if (retiredAt !== null) return 'retired';
  return disabled ? 'disabled' : status;
}
