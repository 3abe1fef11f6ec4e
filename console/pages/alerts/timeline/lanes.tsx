import { useMemo } from 'preact/hooks';
import type { Timeline, TimelineLane } from '../../../../contracts/api/alert-timeline.ts';
import { serverNowMs } from '../../../api/clock.ts';
import { describePeriod } from '../../../components/period-control.tsx';
import { useElementWidth } from '../../../components/plot.tsx';
import type { Scale } from '../../../components/timeline/scale.ts';
import { ticksOf, TimeLabels } from '../../../components/timeline/time-labels.tsx';
import { homeTexts } from '../../../i18n/home.ts';
import { timelineTexts } from '../../../i18n/timeline.ts';
import { cellsOf } from './lane-layout.ts';
import { LaneRow } from './lane-row.tsx';
import { useDragZoom } from './use-drag-zoom.ts';

const BAR = 'button.incident-bar';

interface LanesProps {
  readonly timeline: Timeline;
  readonly endsNow: boolean;
  readonly selected: string | undefined;
  readonly onSelect: (incident: string) => void;
}

/** The time axis, and below it the lanes by site. */
export function Lanes({ timeline, endsNow, selected, onSelect }: LanesProps) {
  const [track, widthPx] = useElementWidth();
  const scale = { fromMs: Date.parse(timeline.from), toMs: Date.parse(timeline.to), widthPx };
  const { selection, handlers } = useDragZoom(track, scale);
  // Dragging must not lay out thousands of incidents again at each step.
  const sites = useMemo(
    () => widthPx > 0 && <Sites {...{ timeline, scale, endsNow, selected, onSelect }} />,
    [timeline, widthPx, endsNow, selected],
  );
  return (
    <div class="timeline-lanes" {...handlers} onKeyDown={moveFocus}>
      <div class="time-grid" ref={track}>
        <TimeLabels {...{ scale, endsNow }} />
        {ticksOf(scale).map(({ x }) => (
          <i key={x} style={{ left: `${x}px` }} />
        ))}
        {selection && <div class="dragged" style={{ left: `${selection.left}px`, width: `${selection.width}px` }} />}
      </div>
      {sites}
    </div>
  );
}

function laneHeadingOf({ kind, site, outages, devices_hidden: areDevicesHidden }: TimelineLane): string {
  if (kind === 'device') return site ?? homeTexts.value.ungrouped.site;
  if (outages === true) return timelineTexts.value.outages;
  return areDevicesHidden ? timelineTexts.value.hiddenDevices : timelineTexts.value.rules;
}

function Sites({ timeline, scale, endsNow, selected, onSelect }: LanesProps & { readonly scale: Scale }) {
  const nowMs = endsNow ? scale.toMs : serverNowMs();
  const groups = [...Map.groupBy(timeline.lanes, (lane) => `${lane.kind} ${laneHeadingOf(lane)}`)];
  // All crowded lanes have the same cells, and formatting times is slow.
  const cellNames = cellsOf(scale).map(({ period }) => describePeriod(period, nowMs));
  return (
    <>
      {groups.map(([key, lanes]) => (
        <div key={key}>
          {lanes[0] && (groups.length > 1 || lanes[0].site !== null || lanes[0].devices_hidden) && (
            <h2>{laneHeadingOf(lanes[0])}</h2>
          )}
          <ul>
            {lanes.map((lane) => (
              <LaneRow key={lane.id} {...{ lane, scale, nowMs, cellNames, selected, onSelect }} />
            ))}
          </ul>
        </div>
      ))}
    </>
  );
}

/** Left and right go from bar to bar, and up and down from lane to lane. */
function moveFocus(event: KeyboardEvent & { readonly currentTarget: HTMLElement }): void {
  const bars = [...event.currentTarget.querySelectorAll<HTMLElement>(BAR)];
  const index = bars.findIndex((bar) => bar === event.target);
  if (index === -1 || event.altKey || event.metaKey) return;
  const isInOtherLane = (bar: HTMLElement): boolean => bar.parentElement !== bars[index]?.parentElement;
  const next = {
    ArrowLeft: bars[index - 1],
    ArrowRight: bars[index + 1],
    ArrowUp: bars.slice(0, index).findLast(isInOtherLane),
    ArrowDown: bars.slice(index).find(isInOtherLane),
  }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}
