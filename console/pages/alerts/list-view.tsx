import { useEffect } from 'preact/hooks';
import type { DailyAlertCounts } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { AsyncList, EmptyState, Loading } from '../../components/async-content.tsx';
import { RuleFilter } from '../../components/rule-filter.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { texts } from '../../i18n/texts.ts';
import { timelineTexts } from '../../i18n/timeline.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import { queryOf, REFRESH_INTERVAL_MS, type AlertScope } from './alert-scope.ts';
import { AlertTable } from './alert-table.tsx';
import { exportAlerts } from './export-alerts.ts';
import { PeriodSteps } from './period-steps.tsx';

const PAGE_SIZE = 50;
const SEVERITIES = ['Extreme', 'Severe', 'Moderate', 'Minor'] as const satisfies readonly Severity[];

/** Removes the filters that only the list has from an address. */
export const NO_LIST_FILTERS = { text: undefined, severity: undefined, rule: undefined, pages: undefined };

/** The incidents of the period in a table, with a search, more filters and an export. */
export function ListView({ scope }: { readonly scope: AlertScope }) {
  const t = texts.value.alerts;
  const param = (name: string): string | undefined => currentUrl.value.searchParams.get(name) ?? undefined;
  const severity = severitySchema.safeParse(param('severity')).data;
  const search = { text: param('text'), rule: param('rule') };
  const filterNow = () => ({ ...queryOf(scope), ...search, overlapping: true });
  const limit = PAGE_SIZE * scope.pages;
  const listed = useResource(
    JSON.stringify([scope.key, search, severity]),
    (signal) => callApi(alertsApi.list, { query: { ...filterNow(), severity, group: 'incident', limit }, signal }),
    REFRESH_INTERVAL_MS,
  );
  // More pages extend the list, so it stays in view while they load.
  useEffect(() => (scope.pages > 1 && listed.current() ? listed.reload() : undefined), [scope.pages]);
  const counted = useResource(
    JSON.stringify([scope.key, search]),
    (signal) => callApi(alertsApi.countByDay, { query: { ...filterNow(), group: 'incident' }, signal }),
    REFRESH_INTERVAL_MS,
  );
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes === 0) return;
    listed.refresh();
    counted.refresh();
  }, [changes]);
  const found = listed.current();
  const counts = countsOf(counted.current());
  const isFiltered = (search.text ?? search.rule ?? severity ?? scope.zone) !== undefined;
  return (
    <>
      <div class="toolbar" role="search">
        <SearchFilter text={search.text ?? ''} label={t.search} hint={t.searchHint} />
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
        <RuleFilter rule={search.rule} />
        <button
          class="btn end"
          disabled={found === undefined || found.items.length === 0}
          onClick={() => void withErrorToast(exportAlerts)({ ...filterNow(), severity })}
        >
          {t.export}
        </button>
      </div>
      <section class="panel" aria-label={timelineTexts.value.views.list}>
        <AsyncList from={listed} empty={<NoAlerts {...{ scope, isFiltered }} />}>
          {(items) => <AlertTable alerts={items} />}
        </AsyncList>
      </section>
      <div class="toolbar">
        {typeof found?.next === 'string' && (
          <button class="btn" onClick={() => updateQueryParams({ pages: String(scope.pages + 1) })}>
            {t.older}
          </button>
        )}
        <PeriodSteps period={scope.period} />
      </div>
    </>
  );
}

function countsOf(counted: DailyAlertCounts | undefined) {
  if (counted === undefined) return undefined;
  const of: Partial<Record<Severity, number>> = {};
  let all = 0;
  for (const { alerts } of counted.items) {
    for (const severity of severitySchema.options) {
      const count = alerts[severity] ?? 0;
      of[severity] = (of[severity] ?? 0) + count;
      all += count;
    }
  }
  return { all, of };
}

function NoAlerts({ scope, isFiltered }: { readonly scope: AlertScope; readonly isFiltered: boolean }) {
  const t = texts.value.alerts;
  if (!scope.isStatusKnown) return <Loading />;
  if (isFiltered) {
    return (
      <EmptyState title={t.noMatches}>
        <button class="btn" onClick={() => updateQueryParams({ ...NO_LIST_FILTERS, zone: undefined })}>
          {t.showAll}
        </button>
      </EmptyState>
    );
  }
  if (scope.status === 'practice') return <EmptyState title={t.noMatches} />;
  return (
    <EmptyState title={t.noActualInPeriod} hint={t.exercisesHidden}>
      <button class="btn" onClick={() => updateQueryParams({ status: 'practice' })}>
        {t.showExercises}
      </button>
    </EmptyState>
  );
}
