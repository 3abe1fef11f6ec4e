import type { Alert } from '../../../contracts/api/alerts.ts';
import type { TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { metricTitleOf } from '../../../core/text/metric-title.ts';
import { now } from '../../api/clock.ts';
import { Age } from '../../components/age.tsx';
import { startedMsOf } from '../../components/alert-text.ts';
import { describeBand } from '../../components/band-text.ts';
import { describeThreshold } from '../../components/excursion-text.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { describeMute } from '../../components/mute.tsx';
import { linePath } from '../../components/trace.ts';
import { Today } from '../../components/value/today.tsx';
import { formatBoolean } from '../../format/booleans.ts';
import { formatInUnit } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { homeTexts } from '../../i18n/home.ts';
import { language, texts, userLocale } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import type { ValueLook } from './value-look.ts';

/** Fewer points make a stroke that looks like a jump. */
const MIN_TREND_POINTS = 3;
const SPARK = { width: 36, height: 16 };

interface Props {
  readonly metric: TileMetric;
  readonly look: ValueLook;
  /** The active alert about this value. */
  readonly alert: Alert | undefined;
  /** The server does not answer, so no value is known to be current. */
  readonly isOutdated: boolean;
  readonly onOpen: () => void;
}

export function ValueChip({ metric, look, alert, isOutdated, onOpen }: Props) {
  const title = metric.label ?? metricTitleOf(metric.name, language.value);
  const format = formatterOf(metric);
  const isStale = metric.stale || isOutdated;
  const crossed = describeCrossedLimit(metric, format);
  const isBeyond = sideOfBand(metric.value, metric.band) !== undefined;
  const plainIcon = isBeyond ? 'warning' : look.icon;
  // A warning takes the icon's place, and a number does not say what it is.
  const showsName = look.showsName || ((isBeyond || alert !== undefined) && typeof metric.value === 'number');
  const text = formatValue(metric, format);
  // A limit on the reading itself is shown with the reading.
  const today = isBeyond ? undefined : metric.today;
  const exceeded = alert?.excursion?.per && describeThreshold(alert.excursion, texts.value, userLocale.value.locale);
  const allowed = describeLimits(metric, format);
  return (
    <button
      class="chip"
      title={[`${title}: ${text}`, allowed].filter(Boolean).join('. ')}
      aria-haspopup="dialog"
      data-metric={metric.name}
      data-level={alert ? levelOf(alert) : undefined}
      data-beyond={isBeyond || undefined}
      data-stale={isStale || undefined}
      onClick={onOpen}
    >
      <Icon name={alert ? severityIcon(alert.severity, alert.status) : plainIcon} />
      <small class={showsName ? 'label' : 'sr'}>{title}</small>{' '}
      {today === undefined ? <b>{text}</b> : <Today {...metric} consumption={today} />}{' '}
      {crossed !== undefined && <small>{crossed}</small>}
      {exceeded && <small class="wide">{exceeded}</small>}
      {alert && isBeyond && !isStale && <AlertAge alert={alert} />}
      {metric.muted_until !== undefined && <small>{describeMute(metric.muted_until)}</small>}
      {isStale ? <StaleAge at={metric.at} /> : <Trend metric={metric} isBattery={look.icon === 'battery'} />}
    </button>
  );
}

export const levelOf = ({ status, severity }: Pick<Alert, 'status' | 'severity'>): string =>
  status === 'Actual' ? severity.toLowerCase() : 'exercise';

/** Rounds as messages do. A value that is stored without a unit takes that of its rules as a label. */
function formatterOf(metric: TileMetric): (value: number) => string {
  const display = displayIn(metric.unit ?? metric.rule_unit, metric.display_unit);
  return (each) => formatInUnit(each, display, userLocale.value.locale, crossedBoundOf(each, metric.band));
}

function formatValue({ name, value }: TileMetric, format: (value: number) => string): string {
  if (typeof value === 'boolean') return capitalise(formatBoolean(value, name, texts.value));
  return typeof value === 'number' ? format(value) : (value ?? '–');
}

function describeLimits({ value, band, watched }: TileMetric, format: (value: number) => string): string {
  if (typeof value === 'string') return '';
  if (!watched) return homeTexts.value.noLimit;
  return typeof value === 'number' ? describeBand(band, format) : '';
}

function crossedBoundOf(value: number, band: TileMetric['band']): number | undefined {
  const side = sideOfBand(value, band);
  return side && (band?.[side === 'above' ? 'max' : 'min'] ?? undefined);
}

/** `above 8 °C`; undefined within the limits, and for an on/off value. */
function describeCrossedLimit({ value, band }: TileMetric, format: (value: number) => string): string | undefined {
  const side = sideOfBand(value, band);
  if (side === undefined || typeof value !== 'number') return undefined;
  return texts.value.excursion.conditions[side](format(crossedBoundOf(value, band) ?? value));
}

function AlertAge({ alert }: { readonly alert: Alert }) {
  const duration = roundDuration(Math.max(0, now.value - startedMsOf(alert)) / 1000);
  return <small class="wide">{homeTexts.value.forTime(texts.value.span(duration))}</small>;
}

function StaleAge({ at }: { readonly at: string | null }) {
  return (
    <small class="tail">
      <span class="sr">{homeTexts.value.notCurrent}, </span>
      {at !== null && <Age at={at} />}
    </small>
  );
}

function Trend({ metric, isBattery }: { readonly metric: TileMetric; readonly isBattery: boolean }) {
  const { value, unit, history } = metric;
  if (typeof value !== 'number' || metric.counter) return null;
  const display = displayIn(unit, metric.display_unit);
  if (isBattery && display.unit?.startsWith('%') === true) {
    return <span class="meter" style={{ '--level': `${display.convert(value)}%` }} />;
  }
  if (history === null) return null;
  const middles = history.min.map((low, index) => (low === null ? null : (low + (history.max[index] ?? low)) / 2));
  // The history is cached, so it may lack the latest reading.
  const points = middles.with(-1, value);
  const known = points.filter((each) => each !== null);
  if (known.length < MIN_TREND_POINTS) return null;
  const low = Math.min(...known);
  const range = Math.max(...known) - low;
  const x = (index: number): number => (index / (points.length - 1)) * SPARK.width;
  const y = (each: number): number => (1 - (range === 0 ? 0.5 : (each - low) / range)) * SPARK.height;
  return (
    <svg class="trend" viewBox={`0 0 ${SPARK.width} ${SPARK.height}`} aria-hidden="true">
      <path d={linePath(points, x, y)} />
    </svg>
  );
}
