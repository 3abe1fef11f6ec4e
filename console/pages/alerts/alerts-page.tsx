import { useEffect } from 'preact/hooks';
import type { Alert, DailyAlertCounts } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { addDays } from '../../../core/time/add-days.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { loadSystemStatus } from '../../api/load-platform-status.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { AlertActions } from '../../components/alert-actions.tsx';
import { needsAcknowledgement, AlertBanner } from '../../components/alert-banner.tsx';
import { summariseAlertEvidence, formatAlertTitleWithSite } from '../../components/alert-text.ts';
import { EmptyState, AsyncList, Loading } from '../../components/async-content.tsx';
import { DisconnectedNotice } from '../../components/disconnected-notice.tsx';
import { Select } from '../../components/form.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { RuleFilter } from '../../components/rule-filter.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { ZoneFilter } from '../../components/zone-fields.tsx';
import { toLocalDate, datesEndingAt, localMidnightMs } from '../../format/days.ts';
import { formatLongDate } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { withoutTakenOver } from '../../live/active-alerts.ts';
import { alertChangeCount, alertStreamStatus } from '../../live/live-alerts.ts';
import { AlertCalendar } from './alert-calendar.tsx';
import { AlertTable, worstFirst } from './alert-table.tsx';
import { exportAlerts } from './export-alerts.ts';
import './alerts.css';

const PAGE_SIZE = 50;
const REFRESH_INTERVAL_MS = 30_000;
const DAYS = 30;
const SEVERITIES = ['Extreme', 'Severe', 'Moderate', 'Minor'] as const satisfies readonly Severity[];
const DATE = /^\d{4}-\d{2}-\d{2}$/;

export function AlertsPage() {
  const t = texts.value.alerts;
  const { timeZone, locale } = userLocale.value;
  const query = currentUrl.value.searchParams;
  const param = (name: string): string | undefined => query.get(name) ?? undefined;
  const dateIn = (name: string): string | undefined => (DATE.test(param(name) ?? '') ? param(name) : undefined);
  const severity = severitySchema.safeParse(param('severity')).data;
  const platform = useResource('platform', loadSystemStatus);
  const { demo, devices } = platform.data.value ?? {};
  // The demo raises only exercises.
  const defaultStatus = demo && demo.devices === devices?.total ? 'practice' : 'actual';
  const isStatusKnown = (param('status') ?? devices ?? platform.error.value) !== undefined;
  const isPractice = (param('status') ?? defaultStatus) === 'practice';
  const pages = Number(param('pages') ?? 1);
  const [today, day] = [toLocalDate(serverNowMs(), timeZone), dateIn('day')];
  const last = dateIn('until') ?? today;
  const days = datesEndingAt(last, DAYS);
  const startOf = (date: string): string => new Date(localMidnightMs(Date.parse(date), timeZone)).toISOString();
  const endOfDay = (date: string): string => startOf(new Date(Date.parse(date) + DAY_MS).toISOString().slice(0, 10));
  const choice = {
    text: param('text'),
    zone: param('zone'),
    rule: param('rule'),
    status: isPractice ? (['Exercise', 'Test'] as const) : (['Actual'] as const),
  };

  const filter = { ...choice, severity, from: startOf(day ?? days[0] ?? last), to: endOfDay(day ?? last) };
  const past = useResource(
    JSON.stringify(filter),
    (signal) => callApi(alertsApi.list, { query: { ...filter, group: 'incident', limit: PAGE_SIZE * pages }, signal }),
    REFRESH_INTERVAL_MS,
  );
  // More pages extend the list, so it stays in view while they load.
  useEffect(() => (pages > 1 ? past.reload() : undefined), [pages]);
  const counted = useApi(alertsApi.countByDay, {
    query: { ...choice, group: 'incident', time_zone: timeZone, from: startOf(days[0] ?? last), to: endOfDay(last) },
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const active = useResource<readonly Alert[]>(
    'active',
    async (signal) => (await callApi(alertsApi.list, { query: { state: 'active', limit: 200 }, signal })).items,
    REFRESH_INTERVAL_MS,
  );
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes === 0) return;
    for (const each of [past, counted, active]) each.refresh();
  }, [changes]);
  const activeAlerts = active.data.value && withoutTakenOver(active.data.value);
  const open = worstFirst(activeAlerts?.filter(needsAcknowledgement) ?? []);
  const isDisconnected = alertStreamStatus.value.state === 'disconnected';
  const found = past.current();
  const counts = countsOf(counted.current(), day);
  const localeSettings = { locale, timeZone: 'UTC' };
  const range = [days[0] ?? last, last].map((date) => formatLongDate(Date.parse(date), localeSettings));
  return (
    <PageLayout
      class="alerts"
      title={t.title}
      header={
        <>
          {activeAlerts !== undefined && !isDisconnected && (
            <span class="soft">{t.summary(activeAlerts.length, open.length)}</span>
          )}
          <div class="end">
            <button
              class="btn"
              disabled={found === undefined || found.items.length === 0}
              onClick={() => void withErrorToast(exportAlerts)(filter)}
            >
              {t.export}
            </button>
          </div>
        </>
      }
    >
      {isDisconnected && <DisconnectedNotice />}
      {open.slice(0, MAX_CARDS).map((alert) => (
        <UnacknowledgedAlert key={alert.id} alert={alert} onAlertChange={(changed) => replaceAlert(active, changed)} />
      ))}
      <div class="toolbar" role="search">
        <SearchFilter text={param('text') ?? ''} label={t.search} hint={t.searchHint} />
        <SegmentedControl
          label={t.severity}
          className="levels"
          value={severity ?? 'all'}
          choices={[
            { value: 'all' as const, text: t.all, count: counts?.all },
            ...SEVERITIES.filter((value) => value !== 'Extreme' || severity === value || counts?.of[value]).map(
              (value) => ({ value, text: texts.value.severity[value], count: counts && (counts.of[value] ?? 0) }),
            ),
          ]}
          onChange={(value) => updateQueryParams({ severity: value === 'all' ? undefined : value, pages: undefined })}
        />
        <ZoneFilter zone={param('zone')} />
        <RuleFilter rule={param('rule')} />
        <Select
          aria-label={t.status}
          value={isPractice ? 'practice' : 'actual'}
          options={[
            ['actual', t.real],
            ['practice', t.exercises],
          ]}
          onValueChange={(value) =>
            updateQueryParams({ status: value === defaultStatus ? undefined : value, pages: undefined })
          }
        />
      </div>
      <Panel id="month" title={texts.value.statistics.range(range[0] ?? '', range[1] ?? '')}>
        <AlertCalendar
          days={days}
          counted={counted.current()}
          isActual={!isPractice}
          chosen={day}
          choose={(chosen) => updateQueryParams({ day: chosen, pages: undefined })}
        />
        <AsyncList
          from={past}
          empty={isStatusKnown ? <NoAlerts isFiltered={query.size > 0} isPractice={isPractice} /> : <Loading />}
        >
          {(items) => <AlertTable alerts={items} />}
        </AsyncList>
      </Panel>
      <div class="actions">
        {typeof found?.next === 'string' && (
          <button class="btn" onClick={() => updateQueryParams({ pages: String(pages + 1) })}>
            {t.older}
          </button>
        )}
        <button
          class="btn"
          onClick={() => updateQueryParams({ until: addDays(last, -DAYS), day: undefined, pages: undefined })}
        >
          {t.earlier}
        </button>
        {last < today && (
          <button
            class="btn"
            onClick={() => {
              const later = addDays(last, DAYS);
              updateQueryParams({ until: later < today ? later : undefined, day: undefined, pages: undefined });
            }}
          >
            {t.later}
          </button>
        )}
      </div>
    </PageLayout>
  );
}

const MAX_CARDS = 3;

/** Counts alerts by severity for the selected day, or for all displayed days. */
function countsOf(counted: DailyAlertCounts | undefined, day: string | undefined) {
  if (counted === undefined) return undefined;
  const of: Partial<Record<Severity, number>> = {};
  let all = 0;
  for (const { day: each, alerts } of counted.items) {
    if (day !== undefined && day !== each) continue;
    for (const severity of severitySchema.options) {
      const count = alerts[severity] ?? 0;
      of[severity] = (of[severity] ?? 0) + count;
      all += count;
    }
  }
  return { all, of };
}

function replaceAlert(active: AsyncResource<readonly Alert[]>, changed: Alert): void {
  active.mutate((activeAlerts) => activeAlerts.map((alert) => (alert.id === changed.id ? changed : alert)));
}

function NoAlerts({ isFiltered, isPractice }: { readonly isFiltered: boolean; readonly isPractice: boolean }) {
  const t = texts.value.alerts;
  if (isPractice && !isFiltered) return <EmptyState title={texts.value.now.noAlertYet} />;
  return isFiltered ? (
    <EmptyState title={t.noMatches}>
      <a class="btn" href="/alerts">
        {t.showAll}
      </a>
    </EmptyState>
  ) : (
    <EmptyState title={t.noActualInPeriod} hint={t.exercisesHidden}>
      <a class="btn" href="/alerts?status=practice">
        {t.showExercises}
      </a>
    </EmptyState>
  );
}

function UnacknowledgedAlert({
  alert,
  onAlertChange,
}: {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
}) {
  const t = texts.value;
  const title = formatAlertTitleWithSite(alert, t);
  return (
    <section class={`panel open${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-label={title}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="inside">
        <h2>
          <a href={`/alerts/${alert.id}`}>{title}</a>
        </h2>
        <p>{summariseAlertEvidence(alert, t, userLocale.value.locale, now.value)}</p>
        <AlertActions alert={alert} onAlertChange={onAlertChange} />
      </div>
    </section>
  );
}
