/** Words a site's summary, so that the console and the email say the same. */
import { displayIn } from '../telemetry/value-unit.ts';
import { roundReading } from '../text/shown-numbers.ts';
import { valueSymbol } from '../text/unit-symbol.ts';
import type { Meter, SiteSummary } from './site-summary.ts';

const REMARKS = ['incidents', 'outOfRange', 'gaps', 'voids', 'overdue', 'noUptime'] as const;
const MAX_NAMED_DEVICES = 5;

const en = {
  noSite: 'No site',
  devices: (count: number) => (count === 1 ? '1 device' : `${count} devices`),
  incidents: 'Incidents',
  outOfRange: 'Time out of range',
  uptime: 'Uptime',
  consumption: 'Consumption',
  unknown: 'Not measured',
  expired: 'Past retention',
  atLeast: (figure: string) => `at least ${figure}`,
  estimated: (amount: string) => `${amount} (estimated)`,
  otherMeters: 'Other meters, in the details',
  more: (count: number) => `and ${count} more`,
  remarks: {
    incidents: 'With incidents',
    outOfRange: 'Out of range',
    gaps: 'Data gaps',
    voids: 'Deleted readings',
    overdue: 'Calibration overdue',
    noUptime: 'No uptime recorded',
  },
};

const es: typeof en = {
  noSite: 'Sin sitio',
  devices: (count) => (count === 1 ? '1 dispositivo' : `${count} dispositivos`),
  incidents: 'Incidentes',
  outOfRange: 'Tiempo fuera de rango',
  uptime: 'Disponibilidad',
  consumption: 'Consumo',
  unknown: 'Sin medir',
  expired: 'Plazo vencido',
  atLeast: (figure) => `al menos ${figure}`,
  estimated: (amount) => `${amount} (estimado)`,
  otherMeters: 'Otros contadores, en los detalles',
  more: (count) => `y ${count} más`,
  remarks: {
    incidents: 'Con incidentes',
    outOfRange: 'Fuera de rango',
    gaps: 'Interrupciones de datos',
    voids: 'Lecturas eliminadas',
    overdue: 'Calibración vencida',
    noUptime: 'Sin registro de disponibilidad',
  },
};

export const SITE_SUMMARY_WORDS = { en, es };

export interface SummaryStyle {
  readonly language: keyof typeof SITE_SUMMARY_WORDS;
  readonly locale: string;
  readonly duration: (seconds: number) => string;
}

type SummaryFact = readonly [label: string, value: string];
type Consumption = Omit<Meter, 'metric' | 'days'> & { readonly isPartial?: boolean };

export function formatConsumption(meter: Consumption, { language, locale }: SummaryStyle): string {
  const t = SITE_SUMMARY_WORDS[language];
  if (meter.consumption === null) return t.unknown;
  const { unit, scale } = displayIn(meter.unit, meter.display_unit);
  const number = roundReading(scale(meter.consumption), unit).toLocaleString(locale, { maximumFractionDigits: 6 });
  const amount = `${number}\u00a0${valueSymbol(unit)}`.trimEnd();
  const bounded = meter.isPartial === true ? t.atLeast(amount) : amount;
  return meter.estimated ? t.estimated(bounded) : bounded;
}

export function describeSite(summary: SiteSummary, style: SummaryStyle) {
  const t = SITE_SUMMARY_WORDS[style.language];
  const describeTotal = (total: number | null, isPartial: boolean, format: (total: number) => string): string => {
    if (isPartial) return total ? t.atLeast(format(total)) : t.expired;
    return total === null ? t.unknown : format(total);
  };
  const formatTime = (seconds: number): string => (seconds === 0 ? '0 min' : style.duration(seconds));
  // Rounds down, so that 100 % means no time offline.
  const formatUptime = (share: number): string => `${(Math.floor(share * 1000) / 10).toLocaleString(style.locale)} %`;
  const figures: SummaryFact[] = [
    [t.incidents, describeTotal(summary.incidents, summary.hasExpiredAlerts, String)],
    [t.outOfRange, describeTotal(summary.outOfRangeS, summary.hasExpiredStatistics, formatTime)],
    [t.uptime, summary.uptime === null ? t.unknown : formatUptime(summary.uptime)],
  ];
  const meters = summary.meters.map((meter): SummaryFact => [meter.name, formatConsumption(meter, style)]);
  if (summary.otherMeters > 0) meters.push([t.otherMeters, String(summary.otherMeters)]);
  const remarks = REMARKS.flatMap((remark): SummaryFact[] => {
    const names = summary.remarks[remark];
    const named = names.slice(0, MAX_NAMED_DEVICES).join(', ');
    const others = names.length - MAX_NAMED_DEVICES;
    return names.length === 0 ? [] : [[t.remarks[remark], others > 0 ? `${named} ${t.more(others)}` : named]];
  });
  return { name: summary.site ?? t.noSite, devices: t.devices(summary.devices), figures, meters, remarks };
}
