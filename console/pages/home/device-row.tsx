import type { Alert } from '../../../contracts/api/alerts.ts';
import type { SensorTile, TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { Age } from '../../components/age.tsx';
import { Icon, severityIcon, type IconName } from '../../components/icon.tsx';
import { homeTexts } from '../../i18n/home.ts';
import { texts } from '../../i18n/texts.ts';
import { deviceFlags } from '../overview/ranked-list.tsx';
import { StatusBar } from './status-bar.tsx';
import { levelOf, ValueChip } from './value-chip.tsx';
import { lookOf } from './value-look.ts';

export interface RowContext {
  /** The active alerts, the most urgent first. */
  readonly alerts: readonly Alert[];
  readonly hourLabels: readonly string[];
  readonly isOutdated: boolean;
  readonly onOpen: (device: string, metric: string) => void;
}

/** A value outside its limits is shown even if it is hidden. */
const isShown = ({ hidden, value, band }: TileMetric): boolean =>
  value !== null && (!hidden || sideOfBand(value, band) !== undefined);

const isAbout = ({ excursion }: Alert, metric: string): boolean =>
  excursion?.metric === metric && excursion.measure !== 'silence';

export function DeviceRow({ device, context }: { readonly device: SensorTile; readonly context: RowContext }) {
  const t = homeTexts.value;
  const { id, name, alert, hours = [] } = device;
  const { isOutdated, hourLabels, onOpen } = context;
  const metrics = device.metrics.filter(isShown);
  const alerts = context.alerts.filter((each) => each.device?.id === id && each.settles_at === undefined);
  const listed = alerts.find((each) => each.id === alert?.id);
  const isOnChip = listed !== undefined && metrics.some((metric) => isAbout(listed, metric.name));
  const newest = device.metrics.flatMap(({ at }) => at ?? []).toSorted((a, b) => Date.parse(b) - Date.parse(a))[0];
  const isWaiting = device.metric_count === 0 && device.state === 'silent' && device.maintenance === null;
  return (
    <li class="device" data-device={id} data-state={isOutdated ? undefined : device.state}>
      <a
        class="name"
        href={`/devices/${encodeURIComponent(devicePathParam(id))}`}
        data-level={alert ? levelOf(alert) : undefined}
      >
        <Icon name={iconOf(device, isOutdated)} />
        <span title={name ?? id}>{name ?? id}</span>
      </a>
      <div class="chips">
        {metrics.map((metric) => (
          <ValueChip
            key={metric.name}
            metric={metric}
            look={lookOf(metric, metrics)}
            alert={alerts.find((each) => isAbout(each, metric.name))}
            isOutdated={isOutdated}
            onOpen={() => onOpen(id, metric.name)}
          />
        ))}
        {metrics.length === 0 && <span class="soft">{isWaiting ? t.noReadings : t.noValues}</span>}
        {alert !== null && !isOnChip && <AlertFlag alert={alert} metric={listed?.excursion?.metric ?? ''} />}
        {device.cancelled_alert !== null && (
          <a class="flag warning" href={`/alerts/${device.cancelled_alert}`}>
            <Icon name="moderate" /> {t.cancelled}
          </a>
        )}
        {!isWaiting && deviceFlags(device)}
      </div>
      <StatusBar hours={hours} labels={hourLabels} />
      <span class="seen">{newest !== undefined && <Age at={newest} />}</span>
    </li>
  );
}

function iconOf({ alert, maintenance, state }: SensorTile, isOutdated: boolean): IconName {
  if (alert !== null) return severityIcon(alert.severity, alert.status);
  if (isOutdated) return 'silent';
  return maintenance === null ? state : 'clock';
}

/** An alert that no value shows, such as one of an offline device or of a formula. */
function AlertFlag({ alert, metric }: { readonly alert: NonNullable<SensorTile['alert']>; readonly metric: string }) {
  const t = texts.value;
  const { id, headline, severity, status } = alert;
  return (
    <a class="flag" href={`/alerts/${id}`} data-level={levelOf(alert)}>
      <Icon name={severityIcon(severity, status)} />
      {status === 'Actual' ? t.severity[severity] : t.status[status]}: {t.alert.headline(headline, metric)}
    </a>
  );
}
