import type { ComponentChildren } from 'preact';
import { DAY_MIN, DAYS, WEEK_MIN } from '../../../core/detection/rules/active-hours.ts';
import { Icon } from '../../components/icon.tsx';
import { formatSchedule } from '../../format/schedule.ts';
import { coverageTexts } from '../../i18n/notifications/coverage.ts';
import { texts } from '../../i18n/texts.ts';
import type { WeekCoverage } from './use-coverage.ts';
import { clockAt, countMinutes, dayAt, joinAcrossSunday, scheduleFor, type WeekRange } from './week-ranges.ts';
import './coverage-strip.css';

/** A shorter bar has no room for its length. */
const MIN_LABELLED_MIN = 7 * 60;
const MAX_NAMED_RULES = 3;

const share = (minutes: number): string => `${(100 * minutes) / WEEK_MIN}%`;

interface StripProps {
  readonly coverage: WeekCoverage;
  /** Route names by id. */
  readonly names: ReadonlyMap<string, string>;
  /** Starts a route for these hours; undefined if the user may not. */
  readonly cover: ((hours: readonly WeekRange[]) => void) | undefined;
}

export function CoverageStrip({ coverage, names, cover }: StripProps) {
  const t = coverageTexts.value;
  const { routes, nobody, partly, partlyRules, minute } = coverage;
  const rules = partlyRules.slice(0, MAX_NAMED_RULES).map((title) => `“${title}”`);
  if (partlyRules.length > rules.length) rules.push(t.moreRules(partlyRules.length - rules.length));
  return (
    <>
      <div class="rota" role="img" aria-label={t.label} style={{ '--now': share(minute) }}>
        <div class="days">
          {DAYS.map((day) =>
            day === dayAt(minute) ? <b key={day}>{t.today}</b> : <span key={day}>{texts.value.routes.days[day]}</span>,
          )}
        </div>
        {[...routes]
          .filter(([, ranges]) => ranges.length > 0)
          .map(([id, ranges]) => (
            <Lane key={id} ranges={ranges}>
              {names.get(id) ?? id}
            </Lane>
          ))}
        {partly.length > 0 && (
          <Lane ranges={partly} gap="partly">
            {t.partly}
          </Lane>
        )}
        {nobody.length > 0 && (
          <Lane ranges={nobody} gap="nobody">
            {t.nobody}
          </Lane>
        )}
      </div>
      <Gap title={t.nobodyNotified} ranges={nobody} timeZone={coverage.timeZone} cover={cover} />
      <Gap
        title={t.nobodyNotifiedOf(texts.value.routes.or(rules))}
        ranges={partly}
        timeZone={coverage.timeZone}
        cover={cover}
      />
    </>
  );
}

interface LaneProps {
  readonly ranges: readonly WeekRange[];
  readonly gap?: 'nobody' | 'partly';
  readonly children: ComponentChildren;
}

function Lane({ ranges, gap, children }: LaneProps) {
  return (
    <div class="lane" data-gap={gap}>
      <span>{children}</span>
      <div class="hours">
        {ranges.map(({ from, to }) => (
          <i key={from} style={{ left: share(from), width: share(to - from) }}>
            {gap === 'nobody' && to - from >= MIN_LABELLED_MIN && <span>{Math.round((to - from) / 60)} h</span>}
          </i>
        ))}
      </div>
    </div>
  );
}

interface GapProps extends Pick<StripProps, 'cover'> {
  readonly title: string;
  readonly ranges: readonly WeekRange[];
  readonly timeZone: string;
}

function Gap({ title, ranges, timeZone, cover }: GapProps) {
  const t = coverageTexts.value;
  if (ranges.length === 0) return null;
  return (
    <p class="uncovered">
      <Icon name="moderate" />
      <span>
        <b>{title}</b> {describeHours(ranges, timeZone)}.
      </span>
      {cover && (
        <button class="btn" onClick={() => cover(ranges)}>
          {t.cover}
        </button>
      )}
    </p>
  );
}

/** Hours that repeat are listed with their days. A gap of a day or more has a start and an end. */
function describeHours(ranges: readonly WeekRange[], timeZone: string): string {
  const t = coverageTexts.value;
  const { and, routes } = texts.value;
  if (countMinutes(ranges) >= WEEK_MIN) return t.atAnyHour;
  const joined = joinAcrossSunday(ranges);
  const short = joined.filter(({ from, to }) => to - from < DAY_MIN);
  const daily = formatSchedule(scheduleFor(short, timeZone), texts.value);
  if (short.length > 0 && daily === '') return t.inMarkedHours;
  const moment = (minute: number): string => `${routes.days[dayAt(minute)]} ${clockAt(minute)}`;
  const long = joined
    .filter((range) => !short.includes(range))
    .map(({ from, to }) => routes.hours(moment(from), moment(to)));
  return and([daily, ...long].filter(Boolean));
}
