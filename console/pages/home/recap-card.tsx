import type { Timeline, TimelineIncident, TimelineLane } from '../../../contracts/api/alert-timeline.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { nowInMinutes } from '../../api/clock.ts';
import { withQuery } from '../../api/url.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { useElementWidth } from '../../components/plot.tsx';
import {
  formatRoughDuration,
  incidentEndOf,
  incidentTitleOf,
  incidentValueOf,
  laneNameOf,
  levelOf,
} from '../../components/timeline/incident-text.ts';
import { boxOf, bySeverity, spanOf } from '../../components/timeline/scale.ts';
import { TimeLabels } from '../../components/timeline/time-labels.tsx';
import { defaultStatusOf, STATUSES, useTimeline } from '../../components/timeline/use-timeline.ts';
import { formatDateTime, formatTimeOfDay } from '../../format/times.ts';
import { userLocale } from '../../i18n/texts.ts';
import { timelineTexts } from '../../i18n/timeline.ts';
import { worstEnded } from './recap-choice.ts';
import { useLastLook } from './use-last-look.ts';
import '../../components/timeline/bars.css';
import './recap.css';

/** With more, the bars would only cover each other. */
const MAX_STRIP_BARS = 30;

/** Within a day, the time alone is clear. */
const formatPast = (ms: number, nowMs: number): string =>
  nowMs - ms < DAY_MS ? formatTimeOfDay(ms, userLocale.value, 'minute') : formatDateTime(ms, userLocale.value, nowMs);

/** Sums up the incidents since the user last looked. Active ones have their own cards, so one must have ended. */
export function RecapCard({ platform }: { readonly platform: SystemStatus | undefined }) {
  const t = timelineTexts.value;
  const { sinceMs, dismiss } = useLastLook();
  const from = new Date(sinceMs).toISOString();
  const status = defaultStatusOf(platform);
  const timeline = useTimeline(platform && `${from} ${status}`, () => ({ from, status: STATUSES[status] })).current();
  if (timeline === undefined || timeline.totals.incidents === timeline.totals.active) return null;
  const { incidents, active } = timeline.totals;
  const loadedMs = Date.parse(timeline.to);
  const nowMs = Math.max(loadedMs, nowInMinutes.value * MINUTE_MS);
  return (
    <section class="panel recap" aria-label={t.recap.label}>
      <div class="recap-head">
        <h2>{t.since(formatDateTime(sinceMs, userLocale.value, nowMs))}</h2>
        <span class="soft">
          {t.recap[status === 'actual' ? 'alerts' : 'simulated'](incidents)},{' '}
          {active === 0 ? t.recap.over(incidents) : t.recap.stillActive(active)}
        </span>
        <a href={withQuery('/alerts', { from })} aria-label={t.views.timeline}>
          <span class="wide">{t.views.timeline}</span>
          <Icon name="next" />
        </a>
      </div>
      {worstEnded(timeline.lanes, nowMs).map(({ lane, incident }, index) => (
        <Sentence key={incident.id} {...{ lane, incident, nowMs }} more={incidents - active - index - 1} />
      ))}
      {incidents <= MAX_STRIP_BARS && <Strip timeline={timeline} nowMs={nowMs} />}
      <button
        class="btn bare square"
        aria-label={t.recap.dismiss}
        title={t.recap.dismiss}
        onClick={() => dismiss(loadedMs)}
      >
        <Icon name="cross" />
      </button>
    </section>
  );
}

interface SentenceProps {
  readonly lane: TimelineLane;
  readonly incident: TimelineIncident;
  readonly nowMs: number;
  /** How many ended incidents remain after this one. Only the last sentence that the screen has room for shows it. */
  readonly more: number;
}

/** `Server room: Too warm, 33.1 °C, from 02:20, for 1 h 4 min · escalated · and 2 more` */
function Sentence({ lane, incident, nowMs, more }: SentenceProps) {
  const t = timelineTexts.value;
  const { fromMs, toMs } = spanOf(incident, nowMs);
  const title = incidentTitleOf(incident);
  const isNamed = lane.kind === 'device' || lane.outages === true;
  const facts = [
    isNamed && title,
    incidentValueOf(incident),
    t.recap.when(formatPast(fromMs, nowMs), formatRoughDuration((toMs - fromMs) / 1000)),
    incidentEndOf(incident),
  ];
  const concerns = [incident.escalated && t.recap.escalated, incident.unacknowledged && t.recap.unacknowledged].filter(
    Boolean,
  );
  return (
    <p>
      <b>{isNamed ? laneNameOf(lane) : title}</b>: {facts.filter(Boolean).join(', ')}
      {concerns.length > 0 && <b> · {concerns.join(', ')}</b>}
      {more > 0 && <span class="recap-more"> · {t.recap.more(more)}</span>}
    </p>
  );
}

function Strip({ timeline, nowMs }: { readonly timeline: Timeline; readonly nowMs: number }) {
  const [track, widthPx] = useElementWidth();
  const scale = { fromMs: Date.parse(timeline.from), toMs: nowMs, widthPx };
  const worstLast = timeline.lanes.flatMap(({ incidents }) => incidents).sort((a, b) => bySeverity(b, a));
  return (
    <div class="recap-strip" ref={track} aria-hidden="true">
      {worstLast.map((incident) => {
        const { left, width } = boxOf(scale, spanOf(incident, nowMs));
        return (
          <span
            key={incident.id}
            class="incident-bar"
            style={{ left: `${left}px`, width: `${width}px` }}
            data-level={levelOf(incident)}
            data-active={incident.state === 'active' || undefined}
            data-unacknowledged={incident.unacknowledged}
          >
            <Icon name={severityIcon(incident.severity, incident.status)} />
          </span>
        );
      })}
      <TimeLabels scale={scale} endsNow />
    </div>
  );
}
