import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { nowInMinutes } from '../../api/clock.ts';
import { updateQueryParams } from '../../app/router.ts';
import { DisconnectedNotice } from '../../components/disconnected-notice.tsx';
import { Select } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { describePeriod, PeriodControl } from '../../components/period-control.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { ZoneFilter } from '../../components/zone-fields.tsx';
import { lastEveningMs } from '../../format/days.ts';
import { formatTimeOfDay, formatTimeZone } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { timelineTexts } from '../../i18n/timeline.ts';
import { alertStreamStatus } from '../../live/live-alerts.ts';
import { useAlertScope, type AlertScope } from './alert-scope.ts';
import { ListView, NO_LIST_FILTERS } from './list-view.tsx';
import { TimelineView } from './timeline/timeline-view.tsx';
import './alerts.css';

export function AlertsPage() {
  const scope = useAlertScope();
  return (
    <PageLayout class="alerts" title={texts.value.alerts.title} header={<ScopeControls scope={scope} />}>
      {alertStreamStatus.value.state === 'disconnected' && <DisconnectedNotice />}
      {scope.view === 'list' ? <ListView scope={scope} /> : <TimelineView scope={scope} />}
    </PageLayout>
  );
}

function nameNight(nowMs: number): string {
  const t = timelineTexts.value;
  const eveningMs = lastEveningMs(nowMs);
  const clock = formatTimeOfDay(eveningMs, userLocale.value, 'minute');
  return nowMs - eveningMs < DAY_MS ? t.since(clock) : t.sinceYesterday(clock);
}

function ScopeControls({ scope }: { readonly scope: AlertScope }) {
  const t = timelineTexts.value;
  const { alerts } = texts.value;
  const { period } = scope;
  const nowMs = nowInMinutes.value * MINUTE_MS;
  const shown = period.resolve();
  return (
    <>
      <span class="soft">
        {describePeriod(shown, nowMs)} {formatTimeZone(shown.toMs, userLocale.value)}
      </span>
      <div class="toolbar">
        <PeriodControl period={period} names={{ night: nameNight(nowMs), ...t.presets }} />
        <ZoneFilter zone={scope.zone} />
        <Select
          aria-label={alerts.status}
          value={scope.status}
          options={[
            ['actual', alerts.real],
            ['practice', alerts.exercises],
          ]}
          onValueChange={(value) =>
            updateQueryParams({ status: value === scope.defaultStatus ? undefined : value, pages: undefined })
          }
        />
        <SegmentedControl
          label={t.view}
          value={scope.view}
          choices={(['timeline', 'list'] as const).map((value) => ({ value, text: t.views[value] }))}
          // The views have different default periods, so the address must name the current one.
          onChange={(view) => updateQueryParams({ ...NO_LIST_FILTERS, view, range: period.preset })}
        />
      </div>
    </>
  );
}
