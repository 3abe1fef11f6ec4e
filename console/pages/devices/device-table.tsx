import { activitySchema, type DeviceActivity, type DeviceOverview } from '../../../contracts/api/devices.ts';
import { callApi, withQuery } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatNumber } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { Sparkline } from '../../components/sparkline.tsx';
import { DeviceStateBadge } from '../../components/device-state-badge.tsx';
import { reader, texts, type Texts } from '../../i18n/texts.ts';
import { ActiveAlertLink } from './active-alert-link.tsx';
import { LatestValue } from './latest-value.tsx';

const EVERY_MS = 5000;
/** The activity endpoint accepts at most this many devices per request. */
const MOST_PLOTTED = 100;

export function DeviceTable({ devices }: { readonly devices: readonly DeviceOverview[] }) {
  const t = texts.value.devices;
  const ids = devices
    .filter(({ state }) => state === 'online')
    .map(({ id }) => id)
    .slice(0, MOST_PLOTTED);
  const activity = useResource(
    ids.length === 0 ? undefined : ids.join(),
    (signal) => callApi(activitySchema, withQuery('/v1/devices/activity', { device: ids }), { signal }),
    EVERY_MS,
  );
  const items = activity.data.value?.items ?? [];
  const byDevice = new Map(items.map((item) => [item.device, item]));
  const [first] = items;
  const length = first === undefined ? 60 : first.peaks.length * first.step_s;
  return (
    <table class="table cards fleet">
      <thead>
        <tr>
          <th>{t.device}</th>
          <th>{t.state}</th>
          <th class="zone">{t.zone}</th>
          <th>{t.lately(texts.value.span(roundDuration(length)))}</th>
          <th class="num">{t.value}</th>
          <th class="num">{t.clock}</th>
        </tr>
      </thead>
      <tbody>
        {devices.map((device) => (
          <DeviceRow key={device.id} device={device} activity={byDevice.get(device.id)} />
        ))}
      </tbody>
    </table>
  );
}

interface DeviceRowProps {
  readonly device: DeviceOverview;
  readonly activity: DeviceActivity | undefined;
}

function DeviceRow({ device, activity }: DeviceRowProps) {
  const t = texts.value;
  const stateDetail = describeState(device, now.value, t);
  return (
    <tr>
      <td>
        <span class="who">
          <a class="name" href={`/devices/${encodeURIComponent(device.id)}`}>
            {device.name ?? device.id}
          </a>
          {device.name !== null && <span class="mono">{device.id}</span>}
          {device.alert !== undefined && <ActiveAlertLink alert={device.alert} />}
        </span>
      </td>
      <td>
        <DeviceStateBadge state={device.state} />
        {stateDetail !== undefined && <span class="why">{stateDetail}</span>}
        {device.problems !== undefined && <span class="why bad">{labelsOf(device.problems, t)}</span>}
      </td>
      <td class="zone soft">{device.zones.map(({ name }) => name).join(', ')}</td>
      <td class="trace-cell">{activity !== undefined && <Sparkline activity={activity} />}</td>
      <td class="num value">
        <LatestValue latest={device.latest} activity={activity} />
      </td>
      <td class="num clock-cell">
        <ClockOffset behindMs={device.behind_ms} />
      </td>
    </tr>
  );
}

function labelsOf(problems: NonNullable<DeviceOverview['problems']>, { sensorHealth: t }: Texts): string {
  return [...new Set(problems.map(({ kind }) => (kind === 'skipped' ? t.skipping : t.problems[kind].label)))].join(
    ', ',
  );
}

const MAX_CLOCK_OFFSET_MS = 10_000;

/** A device's clock offset; positive if its clock is ahead. */
export function ClockOffset({ behindMs }: { readonly behindMs: number | null }) {
  const t = texts.value;
  if (behindMs === null) return <span class="quiet">–</span>;
  const seconds = Math.abs(behindMs) / 1000;
  if (Math.abs(behindMs) > MAX_CLOCK_OFFSET_MS)
    return <span class="bad">{t.off(t.span(roundDuration(seconds)), behindMs > 0)}</span>;
  const sign = seconds < 0.005 ? '' : behindMs > 0 ? '−' : '+';
  return <>{`${sign}${formatNumber(seconds, reader.value.locale, 2)} s`}</>;
}

/** Explains why a device is late or offline. */
function describeState(device: DeviceOverview, nowMs: number, t: Texts): string | undefined {
  const { state, refused, heard_at: lastSeenAt, late_by_s: lateByS } = device;
  if (state === 'late' && lateByS !== null) return t.devices.lateBy(t.span(roundDuration(lateByS)));
  if (state !== 'silent') return undefined;
  if (refused !== null) return t.devices.refused((t.refusal[refused]?.[0] ?? refused).toLowerCase());
  return lastSeenAt === null
    ? t.devices.never
    : t.devices.for(t.span(roundDuration((nowMs - Date.parse(lastSeenAt)) / 1000)));
}
