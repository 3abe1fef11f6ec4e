import type { ErasedDevice } from '../../../contracts/api/erasure.ts';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import type { ReportSummary } from '../../../control/notifications/reports/summarise-period.ts';
import { describeSite, formatConsumption, SITE_SUMMARY_WORDS } from '../../../core/records/site-summary-words.ts';
import type { SiteSummary } from '../../../core/records/site-summary.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { roundReading } from '../../../core/text/shown-numbers.ts';
import { html } from '../../../platform/sending/mail/html.ts';
import type { RenderedEmail } from '../messages/alert-email.ts';
import * as layout from '../messages/email-layout.ts';
import {
  formatDuration,
  formatValue,
  joinNonEmpty,
  READING_DIGITS,
  stripControlCharacters,
} from '../messages/format.ts';
import { REPORT_TEXTS } from './report-texts.ts';

type Device = ReportSummary['devices'][number];
type Fact = readonly [label: string, value: string | undefined, needsReview?: boolean];

/** Swedish has the ISO order. */
const formatLocalMinute = (time: string, timeZone: string): string =>
  new Date(time).toLocaleString('sv', { timeZone }).slice(0, 16);

export function renderReportEmail(summary: ReportSummary, schedule: ReportSchedule, publicUrl: string): RenderedEmail {
  const { from, to, premises, sites = [], bySite = [], devices, erased = [] } = summary;
  const { language, time_zone: timeZone } = schedule;
  const t = REPORT_TEXTS[language];
  const blocks = devices.map((device) => describeDevice(device, schedule));
  const flagged = blocks.filter((each) => each.some(({ needsReview }) => needsReview)).length;
  const siteBlocks = bySite.map((site) => describeSummary(site, schedule));
  const sections = [...siteBlocks, ...erased.map((device) => describeErased(device, schedule)), ...blocks.flat()];
  const title = t.titles[schedule.period];
  const verdict = joinNonEmpty(
    [
      devices.length > 0 ? t.verdict(devices.length, flagged) : '',
      erased.length > 0 ? t.erasedCount(erased.length) : '',
    ],
    ' ',
  );
  const scope = joinNonEmpty([premises?.name, ...(sites.length === 1 ? sites : []), t.range(from, to)], ', ');
  const subject = stripControlCharacters(`${title}: ${scope}`);
  const intro = [
    joinNonEmpty([premises?.name, premises?.address], ', '),
    sites.length === 0 ? '' : stripControlCharacters(t.sites(sites)),
    `${t.range(from, to)} (${timeZone})`,
    summary.hasExpiredData ? t.expired : '',
  ].filter((line) => line !== '');
  const [zone] = schedule.sites;
  const isOneSite = schedule.sites.length === 1 && schedule.devices.length + schedule.tags.length === 0;
  // Without devices, the link would select all of them.
  const isZoneLink = zone !== undefined && (isOneSite || devices.length === 0);
  const selection = isZoneLink ? { zone } : { devices: devices.map(({ id }) => id).join() };
  const query = { ...selection, from, to, time_zone: timeZone, show: 'report' };
  const url = `${publicUrl}/records?${new URLSearchParams(query).toString()}`;
  const text = [
    [title, ...intro].join('\n'),
    verdict,
    `${t.open}:\n${url}`,
    ...sections.map(({ heading, facts }) => [heading, ...facts.map((fact) => fact.join(': '))].join('\n')),
    `-- \n${t.footer}\n`,
  ].join('\n\n');
  // Gmail clips a long email, so the rows inherit their style.
  const tables = sections.map(({ heading, facts }) => {
    const rows = facts.map(
      ([label, value]) =>
        html`<tr valign="top">
          <td>${label}</td>
          <td align="right">${value?.replaceAll(' °', '\u00a0°')}</td>
        </tr>`,
    );
    return html`<tr>
      <td class="t1" style="padding:20px 20px 0;color:#12161a;${layout.EMAIL_FONT}">
        <h2 class="rule" style="margin:0 0 4px;padding-bottom:4px;border-bottom:1px solid #dde1e5;font-size:16px">
          ${heading}
        </h2>
        <table class="t1" width="100%" cellpadding="2" cellspacing="0" style="color:#12161a;font-size:14px">
          ${rows}
        </table>
      </td>
    </tr>`;
  });
  const top = [layout.emailHeading(title), ...intro.map(layout.emailParagraph), layout.emailCallout(verdict)];
  const rows = [
    html`<tr>
      <td style="padding:20px 20px 0">${top}</td>
    </tr>`,
    layout.emailButtonRow([layout.emailButton(t.open, url, true)]),
    ...tables,
    layout.emailFooter([html`${t.footer}`]),
  ];
  return { subject, text, html: layout.renderEmailLayout({ language, title: subject, preview: verdict, rows }) };
}

const styleOf = ({ language }: ReportSchedule) => ({ language, locale: language, duration: formatSeconds });

function describeSummary(site: SiteSummary, schedule: ReportSchedule) {
  const { name, devices, figures, meters, remarks } = describeSite(site, styleOf(schedule));
  return {
    heading: stripControlCharacters(`${name} (${devices})`),
    facts: [...figures, ...meters, ...remarks].map((fact) => fact.map(stripControlCharacters)),
  };
}

function describeErased(device: ErasedDevice, { language, time_zone: timeZone }: ReportSchedule) {
  const t = REPORT_TEXTS[language];
  // Swedish has the ISO order.
  const day = (at: string): string => new Date(at).toLocaleDateString('sv', { timeZone });
  const name = device.name === null ? device.id : `${device.name} (${device.id})`;
  const facts = [
    ...(device.site === null ? [] : [[t.lastSite, stripControlCharacters(device.site)]]),
    [t.inService, t.range(day(device.from), day(device.to))],
    [t.erasedBy, `${device.by_name ?? device.by.replace(/^operator:/, '')}, ${day(device.erased_at)}`],
    [t.erasureReason, device.reason],
    [t.erasedAlerts, String(device.alerts)],
  ];
  return {
    heading: stripControlCharacters(t.erasedDevice(name)),
    facts,
  };
}

/** One block for the meters, and one for each probe. The first also has what concerns the whole device. */
function describeDevice(device: Device, schedule: ReportSchedule) {
  const { name, isBeforeService, probes, meters = [], otherAlerts, pauses } = device;
  const t = REPORT_TEXTS[schedule.language];
  const noProbe: Fact[] = meters.length > 0 ? [] : [[t.readings, isBeforeService ? t.notInService : t.noProbe]];
  const hasOnlyAlerts = probes.length === 0 && !isBeforeService;
  const general: Fact[] = [
    ...meters.map((meter): Fact => [
      stripControlCharacters(`${SITE_SUMMARY_WORDS[schedule.language].consumption} (${meter.label ?? meter.metric})`),
      formatConsumption(meter, styleOf(schedule)),
    ]),
    [t.otherAlerts, otherAlerts > 0 || hasOnlyAlerts ? String(otherAlerts) : undefined, otherAlerts > 0],
    [t.pauses, pauses > 0 ? String(pauses) : undefined],
  ];
  return (probes.length === 0 || meters.length > 0 ? [undefined, ...probes] : probes).map((probe, index) => {
    const all: Fact[] = [...(probe ? describeProbe(probe, schedule) : noProbe), ...(index === 0 ? general : [])];
    const needsReview = all.some((fact) => fact[2]);
    return {
      needsReview,
      heading: stripControlCharacters(`${needsReview ? '▲' : ''} ${joinNonEmpty([name, probe?.metric], ': ')}`),
      facts: all.flatMap(([label, value, isMarked]) => (value ? [[label, isMarked ? `▲ ${value}` : value]] : [])),
    };
  });
}

function describeProbe(probe: Device['probes'][number], { language, time_zone: timeZone }: ReportSchedule): Fact[] {
  const t = REPORT_TEXTS[language];
  const { outOfRangeS, excursions, gaps, calibration, laterCalibration: later, isOverdue } = probe;
  const { unit, convert } = displayIn(probe.unit, probe.displayUnit);
  const value = (number: number | null, digits: number) =>
    number === null ? undefined : formatValue(roundReading(convert(number), unit), unit, language, digits);
  const limits = probe.limits.map((band) => {
    const [min, max] = [value(band.min, READING_DIGITS), value(band.max, READING_DIGITS)];
    if (min && max) return t.range(min, max);
    if (min) return t.atLeast(min);
    return max ? t.atMost(max) : t.none;
  });
  const calibrated = calibration ? t.calibrated(calibration.calibrated_on, calibration.due_on) : t.noCalibration;
  const recordedLater = later && t.recordedLater(t.calibrated(later.calibrated_on, later.due_on));
  const mkts = (probe.mkts ?? []).map(({ at, value: mkt, covered_s: coveredS }): Fact => [
    t.mkt24h(formatLocalMinute(at, timeZone)),
    `${value(mkt, 3) ?? '–'}${coveredS < 86_400 ? t.covered(coveredS > 0 ? formatDuration(coveredS * 1000) : '0 min') : ''}`,
  ]);
  const { continuedAs: successor, exemptions = [] } = probe;
  const exemptMs = exemptions.reduce((sum, { from, to }) => sum + Date.parse(to) - Date.parse(from), 0);
  return [
    [t.continuedAs[successor?.after ?? 'merge'], successor?.metric],
    [t.merged, probe.merged?.join(', ')],
    [t.limits, limits.filter((each, index) => each !== limits[index - 1]).join(t.later) || t.none],
    [t.exempt, exemptMs > 0 ? formatDuration(exemptMs) : undefined, exemptMs > 0],
    [t.readings, probe.readings.toLocaleString(language), probe.readings === 0],
    [t.min, value(probe.min, 4)],
    [t.max, value(probe.max, 4)],
    [t.mean, value(probe.mean, 3)],
    [t.mkt, value(probe.mkt, 3)],
    [t.outOfRange, outOfRangeS === null ? undefined : formatSeconds(outOfRangeS), Boolean(outOfRangeS)],
    [t.excursions, String(excursions), excursions > 0],
    ...mkts,
    [t.otherMkts, mkts.length > 0 && excursions > mkts.length ? String(excursions - mkts.length) : undefined],
    [t.gaps, gaps === 0 ? '0' : `${gaps} (${formatDuration(probe.gapsMs)})`, gaps > 0],
    ...describeVoids(probe, language, timeZone),
    [t.calibration, joinNonEmpty([isOverdue ? t.overdue : undefined, recordedLater ?? calibrated], '. '), isOverdue],
  ];
}

function describeVoids(
  { voids, unit: stored, displayUnit }: Device['probes'][number],
  language: ReportSchedule['language'],
  timeZone: string,
): Fact[] {
  if (voids === undefined) return [];
  const t = REPORT_TEXTS[language];
  const { unit, convert } = displayIn(stored, displayUnit);
  const listed = voids.worst.map(
    ({ from, to, readings, min, max, out_of_range_s: outsideS, by, name, reason }): Fact => {
      const end = formatLocalMinute(to, timeZone);
      const time = from === null ? t.before(end) : t.range(formatLocalMinute(from, timeZone), end);
      const [low, high] = [min, max].map((each) =>
        each === null ? undefined : formatValue(roundReading(convert(each), unit), unit, language, 4),
      );
      const extremes = low === high || low === undefined || high === undefined ? low : t.range(low, high);
      const outside = outsideS ? t.outOfRangeFor(formatDuration(outsideS * 1000)) : undefined;
      const hidden = joinNonEmpty([extremes, outside], ', ');
      const count = joinNonEmpty([readings.toLocaleString(language), hidden && `(${hidden})`], ' ');
      const author = t.voidedBy(name ?? by.replace(/^operator:/, ''), reason);
      return [t.voided(time), stripControlCharacters(`${count}. ${author}`), true];
    },
  );
  const others = voids.count - listed.length;
  return [...listed, [t.otherVoids, others > 0 ? String(others) : undefined, others > 0]];
}

function formatSeconds(seconds: number): string {
  return seconds > 0 ? formatDuration(seconds * 1000) : '0 min';
}
