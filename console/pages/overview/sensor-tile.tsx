import type { SensorTile, TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { Age } from '../../components/age.tsx';
import { describeBand } from '../../components/band-text.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { formatBoolean } from '../../format/booleans.ts';
import { displayUnitOf } from '../../format/display-units.ts';
import { formatInUnit } from '../../format/measures.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import { BandSparkline } from './band-sparkline.tsx';
import { deviceFlags, WarningFlag } from './ranked-list.tsx';

/** Metrics whose value says what it is, such as `4 °C` or `Open`. Any other is shown with its name. */
const SELF_EVIDENT = /^(?:temperature|door|window|open|(?:water_)?leak|smoke)$/i;

/** The API lists metrics outside their band first, then watched ones. The battery has an icon instead. */
function mainMetricOf(tile: SensorTile): TileMetric | undefined {
  const metrics = tile.metrics.filter(({ hidden, value, band }) => !hidden || sideOfBand(value, band) !== undefined);
  const measured = metrics.filter(({ name }) => !/^batt/i.test(name));
  const [first = metrics[0]] = measured;
  return first?.watched ? first : (measured.find(({ name }) => SELF_EVIDENT.test(name)) ?? first);
}

/** One value, its age, and the most important state. The device's page has the rest. */
export function SensorTileCard({ tile }: { readonly tile: SensorTile }) {
  const { id, name, state, alert } = tile;
  const metric = mainMetricOf(tile);
  const severity = alert?.status === 'Actual' ? alert.severity.toLowerCase() : undefined;
  const lowBattery = texts.value.sensorHealth.problems.battery.label;
  return (
    <li class="tile" data-device={id} data-state={state} data-severity={severity}>
      <h3>
        <a href={`/devices/${encodeURIComponent(id)}`}>{name ?? id}</a>
        {tile.low_battery && (
          <span class="battery" role="img" aria-label={lowBattery} title={lowBattery}>
            <Icon name="battery" />
          </span>
        )}
      </h3>
      {metric && <Metric metric={metric} />}
      {tile.metrics.length === 0 && <p class="soft">{overviewTexts.value.tiles.noReadings}</p>}
      <div class="flags">
        <TileState tile={tile} metric={metric} />
      </div>
    </li>
  );
}

function TileState({ tile, metric }: { readonly tile: SensorTile; readonly metric: TileMetric | undefined }) {
  const t = overviewTexts.value.tiles;
  if (tile.alert !== null) return <TileAlert alert={tile.alert} />;
  if (tile.cancelled_alert !== null) {
    return (
      <a class="flag warning" href={`/alerts/${tile.cancelled_alert}`}>
        <Icon name="moderate" /> {t.cancelled}
      </a>
    );
  }
  if (tile.metrics.length === 0 && tile.state === 'silent' && tile.maintenance === null) return null;
  const [flag] = deviceFlags({ ...tile, low_battery: undefined });
  if (flag !== undefined || metric === undefined) return flag ?? null;
  const side = sideOfBand(metric.value, metric.band);
  if (side !== undefined) return <WarningFlag label={typeof metric.value === 'boolean' ? t.alarmState : t[side]} />;
  return tile.watched ? null : <WarningFlag label={t.unwatched} />;
}

function TileAlert({ alert }: { readonly alert: NonNullable<SensorTile['alert']> }) {
  const t = texts.value;
  const { id, headline, severity, status, acknowledged } = alert;
  const isActual = status === 'Actual';
  return (
    <a class={`flag tile-alert ${isActual ? `sev-${severity.toLowerCase()}` : ''}`} href={`/alerts/${id}`}>
      <Icon name={severityIcon(severity, status)} />
      {isActual ? t.severity[severity] : t.status[status]}: {headline}
      {acknowledged && ` · ${t.now.acknowledged}`}
    </a>
  );
}

/** Formats all values of a metric in one unit: that of its rules if they name one, made familiar. */
function formatterOf({ name, unit, rule_unit: ruleUnit, value, band }: TileMetric): (value: number) => string {
  const toRuleUnit = unit === null || ruleUnit === null ? undefined : converterBetween(unit, ruleUnit);
  const convert = toRuleUnit?.convert ?? ((each: number) => each);
  const typical = band?.max ?? (typeof value === 'number' ? value : 0);
  const display = displayUnitOf(toRuleUnit === undefined ? (unit ?? ruleUnit) : ruleUnit, convert(typical), name);
  return (each) => formatInUnit(convert(each), display, userLocale.value.locale);
}

function Metric({ metric }: { readonly metric: TileMetric }) {
  const t = overviewTexts.value.tiles;
  const { name, label, value, at, band, history, stale } = metric;
  const caption = label ?? (SELF_EVIDENT.test(name) ? undefined : capitalise(name.replaceAll('_', ' ')));
  const format = formatterOf(metric);
  const text =
    typeof value === 'boolean'
      ? formatBoolean(value, name, texts.value)
      : typeof value === 'number'
        ? format(value)
        : value;
  return (
    <div class="metric" data-stale={stale || undefined}>
      <p class="reading">
        <b class={typeof value === 'string' ? 'value' : `value ${typeof value}`}>{text ?? '–'}</b>
        {at !== null && <Age at={at} />}
      </p>
      {caption !== undefined && <p class="caption">{caption}</p>}
      {history !== null && (
        <>
          <BandSparkline
            metric={metric}
            history={history}
            describe={(min, max) => t.history(format(min), format(max))}
          />
          <p class="caption">
            <span>{describeBand(band, format)}</span> <span>{t.day}</span>
          </p>
        </>
      )}
    </div>
  );
}
