import { useState } from 'preact/hooks';
import type { Report, ReportDevice, ReportExcursion } from '../../../contracts/api/records.ts';
import { offlineHeadlineOf } from '../../../core/detection/rules/limit-headline.ts';
import { probesOfExcursion } from '../../../core/records/excursion-mkt.ts';
import { END_REASON_WORDS } from '../../../core/text/end-reason-words.ts';
import { durationQualifierOf } from '../../components/excursion-text.ts';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { reportTextsFor } from '../../i18n/plain-report.ts';
import { language, texts, userLocale } from '../../i18n/texts.ts';
import { MeterRecord, MetricRecord } from './metric-record.tsx';
import {
  createMetricFormat,
  nameMetric,
  formatExactDuration,
  formatExcursionValue,
  splitSilences,
  type ReportClock,
} from './report-format.ts';
import { describeSites, Facts } from './site-record.tsx';
import { UnbrokenDates } from './unbroken-dates.tsx';

interface DeviceRecordProps {
  readonly device: ReportDevice;
  readonly report: Report;
  readonly clock: ReportClock;
  readonly isColdStore: boolean;
}

/** Only the screen's style sheet folds the details, so that every way of printing has them. */
export function DeviceRecord(props: DeviceRecordProps & { readonly startsOpen: boolean }) {
  const { device, report, clock, isColdStore } = props;
  const [isOpen, setOpen] = useState(props.startsOpen);
  const t = reportTextsFor(isColdStore);
  const { id, name, site, created_at: createdAt, retired_at: retiredAt, metrics, meters = [], maintenance } = device;
  const { excursions, silences } = splitSilences(device.excursions);
  const [summary] = describeSites({ ...report, devices: [device] });
  const facts = [
    name !== null && id,
    createdAt > report.from && t.added(clock.time(createdAt)),
    retiredAt !== null && t.retired(clock.time(retiredAt)),
    // A printed page may be handed over on its own.
    report.premises?.name,
    `${t.timeZone}: ${report.time_zone}`,
  ];
  const toggleLabel = `${t.details}: ${name ?? id}`;
  // These sections may start a printed page.
  const heading = (text: string) => <h3>{`${name ?? id}: ${text}`}</h3>;
  return (
    <section class="panel device-record">
      <header>
        <h2>
          {name ?? id} {site !== null && <span class="soft small">{t.site(site)}</span>}
        </h2>
        <button class="btn" aria-expanded={isOpen} aria-label={toggleLabel} onClick={() => setOpen(!isOpen)}>
          {t.details}
        </button>
      </header>
      <div class={isOpen ? 'body' : 'body folded'}>
        <p class="soft small">
          <UnbrokenDates>{facts.filter(Boolean).join(' · ')}</UnbrokenDates>
        </p>
        {summary && <Facts class="figures" facts={summary.figures} />}
        {metrics.length + meters.length === 0 && <p class="flagged">{t.noReadings}</p>}
        {meters.map((meter) => (
          <MeterRecord key={meter.metric} meter={meter} device={device} />
        ))}
        {metrics.map((metric) => (
          <MetricRecord key={metric.metric} {...{ metric, device, report, clock, isColdStore }} />
        ))}
        {heading(`${t.excursions} (${excursions.length})`)}
        {excursions.length === 0 && <p>{t.noExcursions}</p>}
        {excursions.map((excursion) => (
          <ExcursionRecord key={excursion.alert} {...{ excursion, device, clock, isColdStore }} />
        ))}
        {silences.length > 0 && (
          <>
            {heading(`${t.silences} (${silences.length})`)}
            {silences.map((silence) => (
              <ExcursionRecord key={silence.alert} excursion={silence} {...{ device, clock, isColdStore }} />
            ))}
            <p class="soft small">{t.silencesHint}</p>
          </>
        )}
        {maintenance.length > 0 && (
          <>
            {heading(t.maintenance)}
            <ul>
              {maintenance.map(({ starts_at: from, ends_at: to, started_by: by, note }) => (
                <li key={from}>
                  <UnbrokenDates>
                    {t.range(clock.time(from), clock.time(to))}
                    {to > report.generated_at && ` (${t.plannedEnd})`}, {t.startedBy(by.replace(/^operator:/, ''))}
                    {note !== null && `: ${note}`}
                  </UnbrokenDates>
                </li>
              ))}
            </ul>
            <p class="soft small">{t.maintenanceHint}</p>
          </>
        )}
        {device.mutes.length > 0 && (
          <>
            {heading(t.muted)}
            <ul>
              {device.mutes.map(({ rule, headline, from, to }) => (
                <li key={`${rule} ${from}`}>
                  <UnbrokenDates>
                    {t.range(clock.time(from), clock.time(to))}
                    {to > report.generated_at && ` (${t.plannedEnd})`}: {ruleTitleOf(headline)}
                  </UnbrokenDates>
                </li>
              ))}
            </ul>
            <p class="soft small">{t.mutedHint}</p>
          </>
        )}
        {device.replacements.length > 0 && (
          <>
            {heading(t.replaced)}
            <ul>
              {device.replacements.map(({ at, by }) => (
                <li key={at}>
                  <UnbrokenDates>{t.generatedBy(clock.time(at), by.replace(/^operator:/, ''))}</UnbrokenDates>
                </li>
              ))}
            </ul>
          </>
        )}
      </div>
    </section>
  );
}

type ExcursionProps = Omit<DeviceRecordProps, 'report'> & { readonly excursion: ReportExcursion };

function ExcursionRecord({ excursion, device, clock, isColdStore }: ExcursionProps) {
  const t = reportTextsFor(isColdStore);
  const { locale } = userLocale.value;
  const { status, state, measure, peak, threshold, condition, actions, duration_s: durationS } = excursion;
  const reason = excursion.end_reason && END_REASON_WORDS[language.value][excursion.end_reason];
  const cancelled = [
    excursion.unmonitored ? reason : t.cancelled,
    excursion.cancelled_at && clock.time(excursion.cancelled_at),
  ];
  const noEnd = { active: t.ongoing, cancelled: cancelled.filter(Boolean).join(' '), cleared: t.unknown }[state];
  const noPeak = measure === 'value' ? t.unknown : '–';
  const side = condition === null ? '' : t.conditions[condition];
  const qualifier = durationQualifierOf(excursion);
  const formatLength = (seconds: number): string => {
    const isRoundedUp = qualifier === 'atMost' && seconds >= 3600;
    const duration = formatExactDuration(isRoundedUp ? Math.ceil(seconds / 60) * 60 : seconds);
    return qualifier === undefined ? duration : texts.value.excursion[qualifier](duration);
  };
  const probes = probesOfExcursion(excursion);
  const metric = device.metrics.find((each) => measure === 'value' && each.metric === probes[0]);
  const mkt = isColdStore ? excursion.mkt_24h : undefined;
  const limits = [threshold ?? [], excursion.later_thresholds ?? []]
    .flat()
    .map((limit) => `${side} ${formatExcursionValue(limit, excursion, texts.value, locale)}`);
  const facts: [string, string][] = [
    [t.start, clock.time(excursion.started_at, 'second')],
    [t.end, excursion.ended_at === null ? noEnd : clock.time(excursion.ended_at, 'second')],
    [t.duration, durationS === null ? '–' : formatLength(durationS)],
    [
      condition === 'below' && (measure === 'value' || excursion.formula) ? texts.value.excursion.lowest : t.peak,
      peak === null ? noPeak : formatExcursionValue(peak.value, excursion, texts.value, locale),
    ],
    [t.limit, limits.join(t.thenLimit) || '–'],
  ];
  if (mkt && metric) facts.push([t.mkt24h, createMetricFormat(metric, locale).valueWithUnit(mkt.value)]);
  const labels = [
    texts.value.severity[excursion.severity],
    status !== 'Actual' && texts.value.status[status],
    (measure === 'silence' ? excursion.silent_metrics : probes)?.map((each) => nameMetric(device, each)).join(', '),
    excursion.formula?.text,
  ];
  const [startMs, endMs] = [Date.parse(excursion.started_at), Date.parse(excursion.ended_at ?? '')];
  const headline = offlineHeadlineOf(excursion.headline, excursion.metric ?? '', language.value) ?? excursion.headline;
  const spansGap = metric?.gaps.some(({ from, to }) => Date.parse(from) < endMs && Date.parse(to) > startMs);
  return (
    <div class="excursion">
      <h4>
        {device.name ?? device.id}: <a href={`/alerts/${excursion.alert}`}>{headline}</a>{' '}
        <span class="soft">{labels.filter(Boolean).join(' · ')}</span>
      </h4>
      <Facts class="figures" facts={measure === 'boolean' || measure === 'silence' ? facts.slice(0, 3) : facts} />
      <ul>
        {limits.length > 1 && <li class="flagged">{t.severalLimits}</li>}
        {excursion.ended_by_rule_change === true && <li class="flagged">{texts.value.excursion.endedByRuleChange}</li>}
        {excursion.end_reason === 'calibrated' && <li class="flagged">{reason}</li>}
        {excursion.ended_beyond_other_limit === true && (
          <li class="flagged">{texts.value.excursion.endedBeyondOtherLimit}</li>
        )}
        {state === 'cancelled' && excursion.ended_at !== null && !excursion.ended_by_rule_change && (
          <li class="flagged">{noEnd}</li>
        )}
        {state === 'cancelled' && excursion.ended_at === null && measure === 'value' && (
          <li class="flagged">{t.notFollowed}</li>
        )}
        {spansGap && <li>{t.spansGap}</li>}
        {mkt && (
          <li>
            <UnbrokenDates>
              {t.mktWindow(t.range(clock.time(mkt.from), clock.time(mkt.to)))}{' '}
              {mkt.covered_s < 86_400 && <b>{t.mktCovered(formatExactDuration(mkt.covered_s))}</b>}
            </UnbrokenDates>
          </li>
        )}
        {excursion.past && <li class="flagged">{t.past}</li>}
        {!excursion.past && !actions.some(({ kind }) => kind === 'acknowledged') && (
          <li class="flagged">{t.unacknowledged}</li>
        )}
        {actions.map(({ kind, at, by, name, text }, index) => (
          <li key={index}>
            <span class="soft">{clock.time(at)}</span>{' '}
            {t.actions[kind](name === null || name === by ? by : `${name} (${by})`)}
            {text !== null && `: ${text}`}
          </li>
        ))}
      </ul>
    </div>
  );
}
