import { useEffect, useRef } from 'preact/hooks';
import { DEFAULT_LANES, MAX_LANES, type Timeline } from '../../../../contracts/api/alert-timeline.ts';
import { alertsApi } from '../../../../contracts/api/endpoints/alerts.ts';
import { severitySchema } from '../../../../core/alerts/alert.ts';
import { useApi } from '../../../api/use-api.ts';
import { currentUrl, updateQueryParams } from '../../../app/router.ts';
import { formatAlertTitle, startedMsOf } from '../../../components/alert-text.ts';
import { AsyncContent, LoadFailure } from '../../../components/async-content.tsx';
import { DateTime } from '../../../components/badges.tsx';
import { Icon, severityIcon } from '../../../components/icon.tsx';
import { STATUSES, useTimeline } from '../../../components/timeline/use-timeline.ts';
import { texts } from '../../../i18n/texts.ts';
import { timelineTexts } from '../../../i18n/timeline.ts';
import { queryOf, REFRESH_INTERVAL_MS, type AlertScope } from '../alert-scope.ts';
import { PeriodSteps } from '../period-steps.tsx';
import { Lanes } from './lanes.tsx';
import { SelectedStory } from './selected-story.tsx';
import { Totals } from './totals.tsx';
import '../../../components/timeline/bars.css';
import '../../../styles/levels.css';
import './timeline.css';

const USUAL_SEVERITIES: ReadonlySet<string> = new Set(['Severe', 'Moderate', 'Minor']);

/** The incidents of the period in lanes, and the story of the selected one. */
export function TimelineView({ scope }: { readonly scope: AlertScope }) {
  const t = timelineTexts.value;
  const selected = currentUrl.value.searchParams.get('incident') ?? undefined;
  const lanes = Math.min(MAX_LANES, DEFAULT_LANES * scope.pages);
  const timeline = useTimeline(scope.key, () => ({ ...queryOf(scope), lanes }), REFRESH_INTERVAL_MS);
  // More lanes extend the timeline, so it stays in view while they load.
  useEffect(() => (scope.pages > 1 && timeline.current() ? timeline.reload() : undefined), [scope.pages]);
  const story = useRef<HTMLElement>(null);
  const select = (incident: string): void => {
    updateQueryParams({ incident });
    // On a phone, the story is below all lanes.
    requestAnimationFrame(() => story.current?.focus());
  };
  const close = (): void => {
    document.querySelector<HTMLElement>('.incident-bar[aria-pressed=true]')?.focus();
    updateQueryParams({ incident: undefined });
  };
  const error = timeline.error.value;
  return (
    <div class="timeline-split">
      <section class="panel timeline-panel" aria-label={t.views.timeline}>
        <AsyncContent from={timeline}>
          {(loaded) => (
            <>
              {error !== undefined && <LoadFailure error={error} reload={timeline.reload} />}
              <Totals timeline={loaded} />
              {loaded.truncated && <p class="timeline-note">{t.truncated}</p>}
              {loaded.totals.incidents === 0 && scope.isStatusKnown && <Quiet scope={scope} />}
              {loaded.lanes.length > 0 && (
                <Lanes timeline={loaded} endsNow={scope.period.endsNow} selected={selected} onSelect={select} />
              )}
              {loaded.omitted_lanes > 0 && (
                <p class="timeline-note">
                  {t.omitted(loaded.omitted_lanes)}{' '}
                  {lanes < MAX_LANES && (
                    <button class="btn" onClick={() => updateQueryParams({ pages: String(scope.pages + 1) })}>
                      {t.showMore}
                    </button>
                  )}
                </p>
              )}
            </>
          )}
        </AsyncContent>
        <Legend timeline={timeline.current()} scope={scope} />
      </section>
      {selected !== undefined && (
        <aside
          ref={story}
          class="timeline-story"
          aria-label={t.story}
          tabIndex={-1}
          onKeyDown={({ key, target }) => key === 'Escape' && target === story.current && close()}
        >
          <SelectedStory key={selected} alertId={selected} />
          <button class="btn bare" onClick={close}>
            <Icon name="cross" />
            {t.close}
          </button>
        </aside>
      )}
    </div>
  );
}

function Quiet({ scope: { zone, status } }: { readonly scope: AlertScope }) {
  const t = texts.value;
  const query = { group: 'incident', zone, status: STATUSES[status], limit: 1 } as const;
  const last = useApi(alertsApi.list, { query }).current()?.items[0];
  return (
    <p class="timeline-note">
      {status === 'actual' ? `${t.alerts.noActualInPeriod}.` : timelineTexts.value.quiet}{' '}
      {last && (
        <span>
          {t.now.lastAlert}: <a href={`/alerts/${last.id}`}>{formatAlertTitle(last, t)}</a>,{' '}
          <DateTime at={new Date(startedMsOf(last)).toISOString()} />
        </span>
      )}
    </p>
  );
}

function Legend({ timeline, scope }: { readonly timeline: Timeline | undefined; readonly scope: AlertScope }) {
  const t = timelineTexts.value;
  const used = new Set(timeline?.lanes.flatMap(({ incidents }) => incidents.map(({ severity }) => severity)));
  const [status] = STATUSES[scope.status];
  return (
    <footer class="marks-key timeline-legend">
      {severitySchema.options
        .filter((severity) => USUAL_SEVERITIES.has(severity) || used.has(severity))
        .map((severity) => (
          <span key={severity} data-level={status === 'Actual' ? severity.toLowerCase() : 'exercise'}>
            <Icon name={severityIcon(severity, status)} />
            {texts.value.severity[severity]}
          </span>
        ))}
      <span>{t.solid}</span>
      <span>{t.arrow}</span>
      <span class="drag-hint">{t.dragHint}</span>
      <PeriodSteps period={scope.period} />
    </footer>
  );
}
