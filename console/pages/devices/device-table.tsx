import type { DeviceActivity, DeviceOverview } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { allSensorProblems, type SensorProblemView } from '../../../contracts/api/sensor-health.ts';
import { devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { Age } from '../../components/age.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { formatAreaNames } from '../../components/area-names.ts';
import { Table } from '../../components/layout.tsx';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatNumber, formatQuantity } from '../../format/measures.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { formatValue } from '../../format/values.ts';
import { Sparkline } from '../../components/sparkline.tsx';
import { SeverityBadge } from '../../components/badges.tsx';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { peakAmplitude } from '../../components/trace.ts';
import { showsSeismic } from '../../live/overview.ts';
import { DeviceStatus, rejectionCodeOf } from './device-status.tsx';

const REFRESH_INTERVAL_MS = 5000;
/** The activity endpoint accepts at most this many devices per request. */
const MAX_PLOTTED = 100;
const MAX_CLOCK_OFFSET_MS = 10_000;

interface DeviceTableProps {
  readonly devices: readonly DeviceOverview[];
  readonly selected: ReadonlySet<string>;
  readonly onSelect: (id: string, isSelected: boolean) => void;
}

export function DeviceTable({ devices, selected, onSelect }: DeviceTableProps) {
  const t = texts.value.devices;
  const isSeismic = showsSeismic.value;
  const ids = devices
    .filter(({ state }) => state === 'online')
    .map(({ id }) => id)
    .slice(0, MAX_PLOTTED);
  const activity = useApi(devicesApi.getActivity, {
    query: { device: ids },
    enabled: ids.length > 0 && (isSeismic || devices.some(({ latest }) => latest?.unit === 'm/s2')),
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const items = activity.data.value?.items ?? [];
  const byDevice = new Map(items.map((item) => [item.device, item]));
  const [first] = items;
  const length = first === undefined ? 60 : first.peaks.length * first.step_s;
  const hasFirmware = devices.some((device) => device.reported_status !== undefined);
  const hasSites = devices.some(({ site }) => site !== null);
  const hasZones = devices.some((device) => formatAreaNames(device) !== '');
  return (
    <Table
      class="cards fleet"
      columns={[
        t.device,
        t.state,
        ...(hasSites ? [texts.value.device.site] : []),
        ...(hasZones ? [[t.zone, 'zone'] as const] : []),
        ...(hasFirmware ? [[texts.value.firmware.title, 'zone'] as const] : []),
        ...(isSeismic ? [t.recentPeriod(texts.value.span(roundDuration(length)))] : []),
        [t.value, 'num'],
        ...(isSeismic ? [[t.clock, 'num'] as const] : []),
      ]}
    >
      {devices.map((device) => (
        <DeviceRow
          key={device.id}
          device={device}
          activity={byDevice.get(device.id)}
          {...{ hasSites, hasZones, hasFirmware }}
          isSelected={selected.has(device.id)}
          onSelect={onSelect}
        />
      ))}
    </Table>
  );
}

interface DeviceRowProps extends Pick<DeviceTableProps, 'onSelect'> {
  readonly isSelected: boolean;
  readonly hasSites: boolean;
  readonly hasZones: boolean;
  readonly hasFirmware: boolean;
  readonly device: DeviceOverview;
  readonly activity: DeviceActivity | undefined;
}

function DeviceRow({ device, activity, isSelected, hasSites, hasZones, hasFirmware, onSelect }: DeviceRowProps) {
  const t = texts.value;
  const problems = allSensorProblems(device);
  const isSeismic = showsSeismic.value;
  const isClockOff = Math.abs(device.behind_ms ?? 0) > MAX_CLOCK_OFFSET_MS;
  const stateDetail = describeState(device, now.value, t);
  return (
    <tr>
      <td class="selectable">
        <label class="select-row">
          <input
            type="checkbox"
            aria-label={t.lifeCycle.select(device.name ?? device.id)}
            checked={isSelected}
            onChange={(event) => onSelect(device.id, event.currentTarget.checked)}
          />
        </label>
        <span class="who">
          <a class="name" href={`/devices/${devicePathSegment(device.id)}`} title={device.id}>
            {device.name ?? device.id}
          </a>
          {device.alert !== undefined && <ActiveAlertLink alert={device.alert} />}
        </span>
      </td>
      <td>
        <DeviceStatus device={device} />
        {stateDetail !== undefined && (
          <span class="why" title={device.refused_detail}>
            {stateDetail}
          </span>
        )}
        {!isSeismic && isClockOff && (
          <span class="why">
            {t.devices.clock} <ClockOffset behindMs={device.behind_ms} />
          </span>
        )}
        {problems.length > 0 && <span class="why bad">{labelsOf(problems, t)}</span>}
        {device.reported_status?.problems.map((problem) => (
          <span key={problem} class="why bad">
            {t.firmware.problems[problem]}
          </span>
        ))}
      </td>
      {hasSites && <td class="site soft">{device.site}</td>}
      {hasZones && <td class="zone soft">{formatAreaNames(device)}</td>}
      {hasFirmware && <td class="zone soft">{device.reported_status?.firmware}</td>}
      {isSeismic && <td class="trace-cell">{activity !== undefined && <Sparkline activity={activity} />}</td>}
      <td class="num value">
        <LatestValue latest={device.latest} activity={activity} />
      </td>
      {isSeismic && (
        <td class="num clock-cell">
          <ClockOffset behindMs={device.behind_ms} />
        </td>
      )}
    </tr>
  );
}

function labelsOf(problems: readonly SensorProblemView[], { sensorHealth: t }: Texts): string {
  return [...new Set(problems.map(({ kind }) => (kind === 'skipped' ? t.skipping : t.problems[kind].label)))].join(
    ', ',
  );
}

/** A device's clock offset; positive if its clock is ahead. */
function ClockOffset({ behindMs }: { readonly behindMs: number | null }) {
  const t = texts.value;
  if (behindMs === null) return <span class="quiet">–</span>;
  const seconds = Math.abs(behindMs) / 1000;
  if (Math.abs(behindMs) > MAX_CLOCK_OFFSET_MS)
    return <span class="bad">{t.clockOffset(t.span(roundDuration(seconds)), behindMs > 0)}</span>;
  const direction = behindMs > 0 ? '−' : '+';
  const sign = seconds < 0.005 ? '' : direction;
  return <>{`${sign}${formatNumber(seconds, userLocale.value.locale, 2)} s`}</>;
}

function describeState(device: DeviceOverview, nowMs: number, t: Texts): string | undefined {
  const { state, maintenance, heard_at: lastSeenAt, late_by_s: lateByS } = device;
  if (maintenance !== undefined && state !== 'disabled')
    return t.lifeCycle.until(formatDateTime(Date.parse(maintenance.ends_at), userLocale.value, nowMs));
  const code = rejectionCodeOf(device);
  if (code !== undefined) return t.rejections[code]?.[0] ?? code;
  if (state === 'late' && lateByS !== null) return t.devices.lateBy(t.span(roundDuration(lateByS)));
  if (state !== 'silent') return undefined;
  return lastSeenAt === null
    ? t.devices.neverSeen
    : t.devices.statusDuration(t.span(roundDuration((nowMs - Date.parse(lastSeenAt)) / 1000)));
}

export function ActiveAlertLink({ alert }: { readonly alert: NonNullable<DeviceOverview['alert']> }) {
  const t = texts.value;
  const { id, headline, severity, status } = alert;
  return (
    <a class="alert-mark" href={`/alerts/${id}`}>
      {status === 'Actual' ? (
        <SeverityBadge severity={severity} />
      ) : (
        <span class={`status status-${status.toLowerCase()}`}>{t.status[status]}</span>
      )}{' '}
      {ruleTitleOf(headline)}
    </a>
  );
}

interface LatestValueProps {
  readonly latest: DeviceOverview['latest'];
  readonly activity: DeviceActivity | undefined;
}

/**
 * The latest reading and its age. Accelerometers show their recent peak, because one sample of one axis is meaningless.
 */
function LatestValue({ latest, activity }: LatestValueProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  if (activity?.unit === 'm/s2' && activity.peaks.some((peak) => peak !== null)) {
    return (
      <>
        {formatQuantity(peakAmplitude(activity.peaks), activity.unit, locale)}
        <span class="why">{t.devices.peak(t.span(roundDuration(activity.peaks.length * activity.step_s)))}</span>
      </>
    );
  }
  if (latest === undefined || latest.unit === 'm/s2') return <span class="quiet">–</span>;
  return (
    <>
      <span>
        {latest.boolean === true
          ? formatBoolean(latest.value === 1, latest.metric, t)
          : formatValue(latest.value, latest)}
      </span>
      <span class="why">
        {titleOf(latest.metric, latest.label)} · <Age at={latest.at} />
      </span>
    </>
  );
}
