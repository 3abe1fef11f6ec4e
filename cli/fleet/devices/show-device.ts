import type { DeviceRejections } from '../../../contracts/api/devices.ts';
import type { ReportedStatus } from '../../../contracts/api/reported-status.ts';
import { allSensorProblems, type SensorHealth, type SensorProblemView } from '../../../contracts/api/sensor-health.ts';
import { createProblemDetails, PROBLEM_CODES } from '../../../contracts/protocol/problem.ts';
import {
  toApiSensorHealth,
  toApiSensorProblems,
  readSensorState,
} from '../../../control/fleet/devices/sensor-health.ts';
import { findDeviceRecord, type DeviceRecord } from '../../../control/fleet/devices/device-directory.ts';
import { listDeviceRejections, type DeviceRejectionSummary } from '../../../control/fleet/devices/device-rejections.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { readReportedStatuses } from '../../../control/fleet/devices/reported-status.ts';
import { listGatewayDrops } from '../../../control/fleet/gateways/gateway-drops.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { withRedis, withCommandStores, type CommandStores } from '../../stores/with-stores.ts';
import { readingCells } from '../../output/show-reading.ts';

const rounded = (value: number): number => Number(value.toPrecision(3));

function formatHealth(health: SensorHealth | undefined, problems: readonly SensorProblemView[]): readonly string[] {
  if (health === undefined) return [];
  const { accelerometer: sensor, skipped } = health;
  const facts = sensor && [
    `${rounded(sensor.sample_rate_hz)} Hz`,
    `noise ${rounded(sensor.noise_m_s2)} m/s²`,
    ...(sensor.at_rest_m_s2 === null ? [] : [`${sensor.at_rest_m_s2.toFixed(2)} m/s² at rest`]),
    ...(sensor.tilt_degrees === null ? [] : [`tilt ${sensor.tilt_degrees.toFixed(1)}°`]),
    `${sensor.gaps} recent ${sensor.gaps === 1 ? 'gap' : 'gaps'}`,
  ];
  const rows = skipped.map(({ rule, metric, reason, count, last_at: at, fix }) => [
    rule,
    metric,
    reason,
    String(count),
    at,
    fix,
  ]);
  return [
    '',
    ...(facts === null ? [] : [`sensor    ${facts.join(', ')}`]),
    ...(problems.length === 0 ? ['health    no problem found in accepted readings'] : []),
    ...problems.flatMap(({ cause, fix }) => [`problem   ${cause}`, `fix       ${fix}`]),
    ...(rows.length === 0
      ? []
      : ['', ...formatTable(['skipped by', 'metric', 'reason', 'readings (all metrics)', 'last', 'fix'], rows)]),
  ];
}

function formatStatus(status: ReportedStatus): readonly string[] {
  const { update, config_failed: refused, rssi_dbm: rssi, queue_dropped: dropped = 0 } = status;
  const booted = new Date(Date.parse(status.received_at) - status.uptime_s * 1000).toISOString();
  const cause = status.reset_cause === 'unknown' ? undefined : status.reset_cause;
  const facts = Object.entries({
    firmware: [`${status.firmware} on ${status.board}`, `reported ${status.received_at}`],
    booted: [booted, cause, status.problems.includes('reboot-loop') && 'keeps restarting'],
    signal: [rssi !== undefined && `${rssi} dBm`],
    'time from': [status.clock],
    queue: [dropped > 0 && `${dropped} readings lost since boot`],
    config: [status.config, refused && `${refused.version} failed: ${refused.reason}`],
    update: [update?.version, update?.state, update?.reason],
  }).map(([name, parts]) => [name, parts.filter(Boolean).join(', ')] as const);
  return ['', ...facts.flatMap(([name, value]) => (value === '' ? [] : [`${name.padEnd(10)}${value}`]))];
}

export async function showDevice(deviceId: string, options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    const device = await findDeviceRecord(stores, localOperator(), deviceId);
    if (!device.ok)
      throw new CommandFailure(`${device.error.detail}: see "telltale devices list"`, { code: device.error.code });
    const { refusals, sensor, drops, status, learnedUs } = (await loadFromRedis(stores, deviceId)) ?? {};
    const [health, problems] = [sensor && toApiSensorHealth(sensor), toApiSensorProblems(sensor?.problems ?? [])];
    printResult(
      options,
      {
        ...device.value,
        refusals: refusals ?? null,
        health: health ?? null,
        ...problems,
        ...(drops && { gateway_drops: drops }),
        ...(status && { reported_status: status }),
      },
      [
        ...format(device.value, learnedUs),
        ...(status ? formatStatus(status) : []),
        ...formatHealth(health, allSensorProblems(problems)),
        ...formatRejections(refusals),
        ...formatGatewayDrops(drops),
      ],
    );
  });
}

/** Loads rejections and sensor state. Returns undefined if Redis is not configured or is unreachable. */
async function loadFromRedis({ database, redisUrl }: CommandStores, id: string) {
  if (redisUrl === undefined) return undefined;
  try {
    return await withRedis(redisUrl, async (redis) => {
      const refusals = await listDeviceRejections({ database, redis }, localOperator(), id);
      const drops = await listGatewayDrops({ database, redis }, id);
      const status = (await readReportedStatuses(redis, [id])).get(id);
      const sensor = await readSensorState(redis, id);
      const learnedUs = (await new PresenceReader(redis).read()).reportIntervalUs(id);
      return { refusals: refusals.ok ? refusals.value : [], drops, status, sensor, learnedUs };
    });
  } catch {
    return undefined;
  }
}

function titleOf(code: string): string {
  const known = PROBLEM_CODES.find((each) => each === code);
  return known === undefined ? '' : createProblemDetails(known).title;
}

function formatRejections(refusals: readonly DeviceRejectionSummary[] | undefined): readonly string[] {
  if (refusals === undefined)
    return ['', 'rejected messages are not shown: Redis is unreachable, or REDIS_URL is not set'];
  if (refusals.length === 0) return [];
  const rows = refusals.map(({ code, detail, last, count }) => [code, String(count), last, detail || titleOf(code)]);
  return ['', ...formatTable(['rejected', 'count', 'last', 'reason'], rows)];
}

function formatGatewayDrops(drops: DeviceRejections['gateway_drops'] = []): readonly string[] {
  const rows = drops.map(({ code, count, last_at: last, detail }) => [code, String(count), last, detail]);
  return rows.length === 0 ? [] : ['', ...formatTable(['dropped by gateway', 'count', 'last', 'latest reason'], rows)];
}

function formatInterval(configuredS: number | null, learnedUs: number | undefined): string {
  if (configuredS !== null) return `${configuredS} s`;
  return learnedUs === undefined ? 'not known yet' : `${Number((learnedUs / 1e6).toFixed(1))} s (automatic)`;
}

function formatServiceStatus({ status, disabled, retired_at: retiredAt }: DeviceRecord): string {
  if (retiredAt !== null) return `retired ${retiredAt}`;
  return disabled ? `${status}, disabled` : status;
}

function format(device: DeviceRecord, learnedUs: number | undefined): readonly string[] {
  const { lat, lon, clock_offset_ms: offsetMs } = device;
  const facts = [
    ['device', device.device],
    ['class', device.class],
    ['name', device.name ?? '-'],
    ['status', formatServiceStatus(device)],
    ...(device.maintenance
      ? [['maintenance', `until ${device.maintenance.ends_at} ${device.maintenance.note ?? ''}`.trim()]]
      : []),
    ['position', lat === null || lon === null ? '-' : `${lat}, ${lon}`],
    ['station', device.station_code],
    ['site', device.site ?? '-'],
    ['owner', device.owner ?? '-'],
    ...(device.gateway === null ? [] : [['gateway', device.gateway] as const]),
    ['zones', device.zones.join(' ') || '-'],
    ['tags', device.tags.join(' ') || '-'],
    ['last seen', device.heard_at ?? 'never'],
    ['interval', formatInterval(device.report_interval_s, learnedUs)],
    ['clock', offsetMs === null ? '-' : `${offsetMs} ms behind the server`],
  ];
  const keys = [
    ...device.keys.map((key) => ['device key', key.id, keyStatus(key), key.not_after ?? '', key.created_at]),
    ...device.api_keys.map((key) => ['API key', key.id, keyStatus(key), key.not_after ?? '', key.created_at]),
  ];
  const metrics = device.metrics.map(({ metric, label, hidden, unit, display_unit: displayUnit, time, value }) => [
    [metric, label && `"${label}"`, hidden && '(hidden)'].filter(Boolean).join(' '),
    ...readingCells(value, unit, displayUnit),
    time ?? '',
  ]);
  const merges = (device.merges ?? []).map((merge) => [merge.metric, merge.merged_into, merge.merged_at]);
  return [
    ...facts.map(([name = '', value = '']) => `${name.padEnd(9)} ${value}`),
    '',
    ...formatTable(['key', 'id', 'status', 'expires', 'created'], keys),
    ...(metrics.length === 0 ? [] : ['', ...formatTable(['metric', 'latest', 'unit', 'time'], metrics)]),
    ...(merges.length === 0 ? [] : ['', ...formatTable(['merged', 'into', 'up to'], merges)]),
  ];
}

function keyStatus(key: DeviceRecord['api_keys'][number]): string {
  const now = new Date().toISOString();
  if (key.revoked_at !== null && key.revoked_at <= now) return 'revoked';
  if (key.not_after !== null && key.not_after < now) return 'expired';
  if (key.not_before !== null && key.not_before > now) return 'not yet valid';
  return 'active';
}
