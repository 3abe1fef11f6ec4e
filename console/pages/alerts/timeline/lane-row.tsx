import type { TimelineLane } from '../../../../contracts/api/alert-timeline.ts';
import { deviceLinkFor, type Period } from '../../../app/period-link.ts';
import { Icon, severityIcon } from '../../../components/icon.tsx';
import { describePeriod, showPeriod } from '../../../components/period-control.tsx';
import {
  formatRoughDuration,
  incidentEndOf,
  incidentTitleOf,
  incidentValueOf,
  laneNameOf,
  levelOf,
} from '../../../components/timeline/incident-text.ts';
import { boxOf, spanOf, type Box, type Scale } from '../../../components/timeline/scale.ts';
import { formatDateTime } from '../../../format/times.ts';
import { texts, userLocale } from '../../../i18n/texts.ts';
import { timelineTexts } from '../../../i18n/timeline.ts';
import { layOutLane, lineStartOf, type Bar, type Cell } from './lane-layout.ts';

/** Generous, because labels are placed without measuring them. */
const LETTER_PX = 6.8;
const LABEL_PADDING_PX = 14;
const ICON_PX = 20;
const MAX_CELL_COUNT = 999;

interface LaneRowProps {
  readonly lane: TimelineLane;
  readonly scale: Scale;
  readonly nowMs: number;
  /** The period of each cell, in words. */
  readonly cellNames: readonly string[];
  readonly selected: string | undefined;
  readonly onSelect: (incident: string) => void;
}

const positionOf = ({ left, width }: Box, row = 0) => ({ left: `${left}px`, width: `${width}px`, '--row': row });

export function LaneRow({ lane, scale, nowMs, cellNames, selected, onSelect }: LaneRowProps) {
  const { rows, bars, cells } = layOutLane(lane, scale, nowMs);
  const name = laneNameOf(lane);
  const isEmpty = lane.incidents.length === 0;
  // Maintenance has the last row to itself, so that it hides no incident.
  const allRows = Math.max(1, rows + Math.sign(lane.maintenance.length));
  const isSelected = lane.incidents.some(({ id }) => id === selected);
  return (
    <li class="lane" data-quiet={isEmpty || undefined} data-selected={isSelected || undefined}>
      {lane.kind === 'device' ? (
        <a class="lane-name" href={deviceLinkFor(lane.id, scale)} title={name}>
          {name}
        </a>
      ) : (
        <span class="lane-name" title={name}>
          {name}
        </span>
      )}
      <div class="track" style={{ '--rows': allRows, '--line-start': `${lineStartOf(lane, scale)}px` }}>
        {bars.map((bar) => (
          <IncidentBar
            key={bar.incident.id}
            {...{ bar, name, nowMs, onSelect }}
            isSelected={bar.incident.id === selected}
          />
        ))}
        {cells.map((cell) => (
          <CrowdCell key={cell.index} {...{ cell, name }} when={cellNames[cell.index] ?? ''} />
        ))}
        {lane.maintenance.map(({ starts_at: startsAt, ends_at: endsAt }) => (
          <MaintenanceBar
            key={startsAt}
            period={{ fromMs: Date.parse(startsAt), toMs: Date.parse(endsAt) }}
            isOnlyOne={lane.maintenance.length === 1}
            {...{ scale, nowMs, rows }}
          />
        ))}
      </div>
    </li>
  );
}

interface LabelProps {
  readonly title: string;
  readonly detail: string;
  readonly width: number;
  readonly room: Bar['room'];
}

/** Stands beside or within its bar, and loses its detail, and then its title, where they do not fit. */
function BarLabel({ title, detail, width, room }: LabelProps) {
  const places = Object.entries({ after: room.after, before: room.before, inside: width - ICON_PX });
  const placeFor = (text: string) => places.find(([, px]) => px >= text.length * LETTER_PX + LABEL_PADDING_PX)?.[0];
  const wholePlace = placeFor(`${title} ${detail}`);
  const place = wholePlace ?? placeFor(title);
  if (place === undefined) return null;
  return (
    <span class="bar-label" data-place={place}>
      <b>{title}</b> {wholePlace && detail}
    </span>
  );
}

interface IncidentBarProps extends Pick<LaneRowProps, 'nowMs' | 'onSelect'> {
  readonly bar: Bar;
  readonly name: string;
  readonly isSelected: boolean;
}

function IncidentBar({ bar, name, nowMs, isSelected, onSelect }: IncidentBarProps) {
  const t = timelineTexts.value;
  const { incident } = bar;
  const { state, status, severity } = incident;
  const { fromMs, toMs } = spanOf(incident, nowMs);
  const title = incidentTitleOf(incident);
  const duration = state === 'active' ? t.ongoing : formatRoughDuration((toMs - fromMs) / 1000);
  const detail = [incidentValueOf(incident), duration, incidentEndOf(incident)].filter(Boolean).join(', ');
  const description = [
    `${title} ${detail}`,
    name,
    status !== 'Actual' && texts.value.status[status],
    texts.value.severity[severity],
    formatDateTime(fromMs, userLocale.value, nowMs),
    incident.unacknowledged && texts.value.alert.unacknowledged,
  ]
    .filter(Boolean)
    .join(' · ');
  return (
    <button
      class="incident-bar"
      style={positionOf(bar, bar.row)}
      title={description}
      aria-label={description}
      aria-pressed={isSelected}
      data-level={levelOf(incident)}
      data-active={state === 'active' || undefined}
      data-unacknowledged={incident.unacknowledged}
      // Telltale's own outage has no alert whose story could be shown.
      onClick={() => incident.outage?.cause !== 'telltale' && onSelect(incident.id)}
    >
      <Icon name={severityIcon(severity, status)} />
      <BarLabel {...{ title, detail }} width={bar.width} room={bar.room} />
    </button>
  );
}

function CrowdCell({ cell, name, when }: { readonly cell: Cell; readonly name: string; readonly when: string }) {
  const crowd = timelineTexts.value.crowd(cell.count, when);
  const description = `${name} · ${texts.value.severity[cell.worst.severity]} · ${crowd}`;
  return (
    <button
      class="incident-bar"
      style={positionOf(cell)}
      title={description}
      aria-label={description}
      data-level={levelOf(cell.worst)}
      data-unacknowledged={cell.isUnacknowledged || undefined}
      onClick={() => showPeriod(cell.period)}
    >
      {cell.count > MAX_CELL_COUNT ? '…' : cell.count}
    </button>
  );
}

interface MaintenanceBarProps extends Pick<LaneRowProps, 'scale' | 'nowMs'> {
  readonly period: Period;
  /** The rows above it. */
  readonly rows: number;
  readonly isOnlyOne: boolean;
}

function MaintenanceBar({ period, scale, nowMs, rows, isOnlyOne }: MaintenanceBarProps) {
  const t = timelineTexts.value;
  const box = boxOf(scale, period);
  const description = `${t.maintenance}, ${describePeriod(period, nowMs)}`;
  const detail = t.until(formatDateTime(period.toMs, userLocale.value, nowMs));
  const room = { before: box.left, after: scale.widthPx - box.left - box.width };
  return (
    <span
      class="incident-bar paused"
      role="img"
      style={positionOf(box, rows)}
      title={description}
      aria-label={description}
    >
      {isOnlyOne && <BarLabel title={t.maintenance} width={box.width} {...{ detail, room }} />}
    </span>
  );
}
