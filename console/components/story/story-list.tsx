import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import { hasRole } from '../../api/permissions.ts';
import { formatDateTimeWithSeconds, formatShortDate, formatTimeOfDay } from '../../format/times.ts';
import { Icon, severityIcon, type IconName } from '../icon.tsx';
import { buildStory } from './story-lines.ts';
import type { Incident, StoryLine, StoryLineKind } from './story-model.ts';
import { currentWording } from './use-incident.ts';
import './story.css';

/** The other kinds have the icon of the severity. */
const ICONS: Partial<Record<StoryLineKind, IconName>> = {
  peak: 'peak',
  notified: 'bell',
  escalated: 'escalate',
  scheduled: 'clock',
  unreached: 'cross',
  nobody: 'warning',
  acknowledged: 'user',
  comment: 'text',
  handover: 'merge',
  fact: 'wave',
  resolved: 'check',
  ended: 'minus',
};

interface StoryListProps {
  readonly incident: Incident;
  readonly isLoaded: boolean;
  /** The alert that was opened. A handover links to the other alert. */
  readonly shownId: string;
}

export function StoryList({ incident, isLoaded, shownId }: StoryListProps) {
  const wording = currentWording();
  const { words, settings, nowMs } = wording;
  const { first, newest, notices } = incident;
  const lines = buildStory(incident, wording);
  const precision = periodOf(first) === undefined ? 'tenth' : 'minute';
  const dateOf = (ms: number): string => formatShortDate(ms, settings, nowMs);
  const coloursOf = ({ severity = newest.severity }: StoryLine) => {
    const colour = newest.status === 'Actual' ? severity.toLowerCase() : 'exercise';
    return { '--ink': `var(--${colour})`, '--tint': `var(--${colour}-soft)` };
  };
  return (
    <>
      {isLoaded && first.follows !== undefined && <p class="small soft">{words.earlierAlerts}</p>}
      <ol class={`story is-${precision}`}>
        {lines.map((line, index) => (
          <li key={index} class={`is-${line.kind}`}>
            <time
              dateTime={new Date(line.atMs).toISOString()}
              title={formatDateTimeWithSeconds(line.atMs, settings, nowMs)}
            >
              {formatTimeOfDay(line.atMs, settings, precision)}
              {dateOf(line.atMs) !== dateOf(lines[index - 1]?.atMs ?? nowMs) && <small> {dateOf(line.atMs)}</small>}
            </time>
            <span class="story-mark" style={coloursOf(line)}>
              <Icon name={ICONS[line.kind] ?? severityIcon(line.severity ?? newest.severity, newest.status)} />
            </span>
            <LineText line={line} shownId={shownId} />
          </li>
        ))}
      </ol>
      {isLoaded && notices === undefined && <p class="small soft">{words.noticesUnknown}</p>}
      {notices?.length === 0 && hasRole('operator') && (
        <p class="small">
          <a href="/settings/channels">{words.viewRoutes}</a>
        </p>
      )}
    </>
  );
}

function LineText({ line, shownId }: { readonly line: StoryLine; readonly shownId: string }) {
  const { title, detail, between } = line;
  const linkedId = between?.findLast((id) => id !== shownId);
  return (
    <div>
      <b>{linkedId === undefined ? title : <a href={`/alerts/${linkedId}`}>{title}</a>}</b>
      {detail !== undefined && <p>{detail}</p>}
    </div>
  );
}
