import type { SensorTile, TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { now } from '../../api/clock.ts';
import { describeBand } from '../../components/band-text.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { formatBoolean } from '../../format/booleans.ts';
import { displayUnitOf } from '../../format/display-units.ts';
import { formatInUnit } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { BandSparkline } from './band-sparkline.tsx';
import { DeviceFlags, WarningFlag } from './ranked-list.tsx';

export function SensorTileCard({ tile }: { readonly tile: SensorTile }) {
  const t = overviewTexts.value.tiles;
  const { id, name, state, alert, metrics, metric_count: metricCount } = tile;
  const href = `/devices/${encodeURIComponent(id)}`;
  const severity = alert?.status === 'Actual' ? alert.severity.toLowerCase() : undefined;
  return (
    <li class="tile" data-device={id} data-state={state} data-severity={severity}>
      <h3>
        <a href={href}>{name ?? id}</a>
      </h3>
      {metrics.length === 0 && <p class="soft">{t.noReadings}</p>}
      {metrics.map((metric, index) => (
        <Metric key={metric.name} metric={metric} isMain={index === 0} marksUnwatched={tile.watched} />
      ))}
      {metricCount > metrics.length && (
        <a class="small" href={href}>
          {t.moreMetrics(metricCount - metrics.length)}
        </a>
      )}
      <div class="flags">
        {alert !== null && <TileAlert alert={alert} />}
        {tile.cancelled_alert !== null && (
          <a class="flag warning" href={`/alerts/${tile.cancelled_alert}`}>
            <Icon name="moderate" /> {t.cancelled}
          </a>
        )}
        {metrics.length > 0 && !tile.watched && state !== 'disabled' && <WarningFlag label={t.unwatched} />}
        {(metrics.length > 0 || state !== 'silent' || tile.maintenance !== null) && <DeviceFlags device={tile} />}
      </div>
    </li>
  );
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

interface MetricProps {
  readonly metric: TileMetric;
  readonly isMain: boolean;
  /** False if the tile already says that none of its metrics is watched. */
  readonly marksUnwatched: boolean;
}

function Metric({ metric, isMain, marksUnwatched }: MetricProps) {
  const t = overviewTexts.value.tiles;
  const { name, value, at, band, history } = metric;
  const format = formatterOf(metric);
  const side = sideOfBand(value, band);
  const text =
    typeof value === 'boolean'
      ? formatBoolean(value, name, texts.value)
      : typeof value === 'number'
        ? format(value)
        : value;
  return (
    <div class={isMain ? 'metric main' : 'metric'}>
      <p class="reading">
        <b class={typeof value === 'string' ? 'value' : `value ${typeof value}`}>{text ?? '–'}</b>
        <span>
          {marksUnwatched && !metric.watched ? t.withoutRule(name) : name}
          {at !== null && <Age at={at} />}
        </span>
      </p>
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
      {side !== undefined && <WarningFlag label={typeof value === 'boolean' ? t.alarmState : t[side]} />}
    </div>
  );
}

/** A component of its own, so that the clock does not redraw the sparklines. */
function Age({ at }: { readonly at: string }) {
  return <time dateTime={at}>{texts.value.ago(roundDuration(Math.max(0, now.value - Date.parse(at)) / 1000))}</time>;
}
