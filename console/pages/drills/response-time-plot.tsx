import type { DrillReport, DrillParticipant } from '../../../contracts/api/drills.ts';
import { roundDuration } from '../../format/times.ts';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { texts } from '../../i18n/texts.ts';

const MARKS_S = [5, 10, 30, 60, 120, 300, 900, 3600];
const MIN_S = 4;
const LANE_PX = 60;
/** Extra height for a lane's name, which goes above the lane on narrow screens. */
const NAME_PX = 20;
const TOP_PX = 30;
const FOOT_PX = 30;
const DOT_PX = 5;
const DOT_SPACING_PX = 12;
const NARROW_PX = 600;
/** Room for the labels "median" and "no response" side by side. */
const TOP_LABELS_PX = 150;
const NARROW_MARKS_S = [5, 30, 300, 3600];

/**
 * Plots each participant's response time as a dot, by channel. The time axis is logarithmic because the first seconds
 * matter most.
 */
export function ResponseTimePlot({ drill }: { readonly drill: DrillReport }) {
  const t = texts.value.drills;
  const { participants, half_within_s: medianS, previous, starts_at: startsAt, ends_at: endsAt } = drill;
  const lanes = new Map<string, DrillParticipant[]>();
  for (const participant of participants) {
    const name = participant.channel?.name ?? t.noChannel;
    lanes.set(name, [...(lanes.get(name) ?? []), participant]);
  }
  const longest = Math.max(60, ...participants.map(({ after_s: afterS }) => afterS ?? 0));
  const endS = Math.min(longest * 1.3, Math.max(60, (Date.parse(endsAt) - Date.parse(startsAt)) / 1000));
  const laneOf = (width: number): number => LANE_PX + (width < NARROW_PX ? NAME_PX : 0);
  return (
    <ResponsiveSvg label={t.responseTimes} height={(width) => TOP_PX + lanes.size * laneOf(width) + FOOT_PX}>
      {(width, height) => {
        const isNarrow = width < NARROW_PX;
        const [left, right] = [isNarrow ? 12 : 88, isNarrow ? 60 : 84];
        const share = (s: number): number => Math.log(Math.max(s, MIN_S) / MIN_S) / Math.log(endS / MIN_S);
        const x = (s: number): number => left + share(Math.min(s, endS)) * (width - left - right);
        const foot = height - FOOT_PX;
        return (
          <>
            {(isNarrow ? NARROW_MARKS_S : MARKS_S)
              .filter((s) => s < endS)
              .map((s) => (
                <g key={s}>
                  <path class="grid" d={`M${x(s)} ${TOP_PX}V${foot}`} />
                  <text x={x(s)} y={height - 8} text-anchor="middle">
                    {texts.value.span(roundDuration(s))}
                  </text>
                </g>
              ))}
            {previous !== null && <path class="before" d={`M${x(previous.half_within_s)} ${TOP_PX}V${foot}`} />}
            {medianS !== null && (
              <>
                <path class="half" d={`M${x(medianS)} ${TOP_PX}V${foot}`} />
                <text class="half-word" x={Math.min(x(medianS) - 4, width - TOP_LABELS_PX)} y={TOP_PX - 10}>
                  {t.median}
                </text>
              </>
            )}
            <path class="ended" d={`M${width - right + 8} ${TOP_PX}V${foot}`} />
            <text x={width} y={TOP_PX - 10} text-anchor="end">
              {t.noResponse}
            </text>
            {[...lanes].map(([name, people], lane) => (
              <Lane
                key={name}
                {...{ name, people, x, left, isNarrow }}
                end={width - right + 20}
                base={TOP_PX + (lane + 1) * laneOf(width) - 8}
              />
            ))}
          </>
        );
      }}
    </ResponsiveSvg>
  );
}

interface LaneProps {
  readonly name: string;
  readonly people: readonly DrillParticipant[];
  readonly x: (s: number) => number;
  readonly left: number;
  /** The x position of participants who did not respond. */
  readonly end: number;
  readonly base: number;
  readonly isNarrow: boolean;
}

function Lane({ name, people, x, left, end, base, isNarrow }: LaneProps) {
  const t = texts.value;
  const full: { x: number; row: number }[] = [];
  const answered = people
    .flatMap(({ person, after_s: afterS }) => (afterS === null ? [] : [{ person, afterS }]))
    .sort((a, b) => a.afterS - b.afterS)
    .map(({ person, afterS }) => {
      const at = { x: x(afterS), row: 0 };
      while (full.some((other) => other.row === at.row && Math.abs(other.x - at.x) < DOT_SPACING_PX)) at.row += 1;
      full.push(at);
      return { ...at, person, afterS };
    });
  const unanswered = people.filter(({ after_s: afterS }) => afterS === null);
  return (
    <g>
      <path class="grid" d={`M${left} ${base + 8}H${end + 64}`} />
      <text class="name" x={0} y={isNarrow ? base - 52 : base + 4}>
        {name}
      </text>
      {answered.map(({ x: cx, row, person, afterS }) => (
        <circle key={person.handle} class="dot" cx={cx} cy={base - (row % 4) * DOT_SPACING_PX} r={DOT_PX}>
          <title>{`${person.name}, ${t.span(roundDuration(afterS))}`}</title>
        </circle>
      ))}
      {unanswered.map(({ person }, index) => (
        <circle
          key={person.handle}
          class="none"
          cx={end + (index % 4) * 13}
          cy={base - Math.floor(index / 4) * 12}
          r={DOT_PX}
        >
          <title>{person.name}</title>
        </circle>
      ))}
    </g>
  );
}
