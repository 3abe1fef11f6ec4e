/** When alerts notify somebody, in real time. Health works on minutes of the week, which shift with summer time. */
import type { Rule } from '../detection/rules/rule.ts';
import { MINUTE_MS } from '../time/units.ts';
import { createUtcOffsetLookup } from '../time/utc-offset.ts';
import { DeliverabilityChecker, type AlertLocation, type RoutingWithAddresses } from './delivery.ts';
import { spansOf, WHOLE_WEEK, type Span } from './week-minutes.ts';

export interface CoverageInput {
  readonly routing: RoutingWithAddresses;
  /** Ids of the sites and zones that count. */
  readonly zones: readonly string[];
  /** The rules that raise real alerts. */
  readonly rules: readonly Rule[];
  readonly placesOf: (rule: Rule) => readonly AlertLocation[];
}

export interface Coverage {
  /** By route id. A route that notifies nobody at once has no spans. */
  readonly routes: ReadonlyMap<string, readonly Span[]>;
  readonly nobody: readonly Span[];
  /** Some route is on duty, but not for every alert of `partlyRules`. */
  readonly partly: readonly Span[];
  readonly partlyRules: readonly Rule[];
}

/** UTC offsets change only on quarter hours. */
const OFFSET_STEP_MS = 15 * MINUTE_MS;

export function findCoverage(input: CoverageInput, period: Span): Coverage {
  const { routing, rules } = input;
  const schedules = [...routing.routes.map(({ route }) => route.schedule), ...rules.map(({ schedule }) => schedule)];
  const timeZones = new Set(schedules.flatMap((schedule) => schedule?.time_zone ?? []));
  const parts = splitAtOffsetChanges(period, timeZones).map((part) => findSteadyCoverage(input, part));
  const join = (spansIn: (part: Coverage) => readonly Span[]): readonly Span[] => joinAdjacent(parts.flatMap(spansIn));
  return {
    routes: new Map(routing.routes.map(({ id }) => [id, join((part) => part.routes.get(id) ?? [])])),
    nobody: join((part) => part.nobody),
    partly: join((part) => part.partly),
    partlyRules: [...new Set(parts.flatMap((part) => part.partlyRules))],
  };
}

/** For a period in which no time zone changes its offset. */
function findSteadyCoverage({ routing, zones, rules, placesOf }: CoverageInput, period: Span): Coverage {
  const checker = new DeliverabilityChecker(routing, period.fromMs);
  const byRoute = routing.routes.map((entry) => ({ id: entry.id, minutes: checker.coveredMinutes(entry, zones) }));
  const covered = unionOf(byRoute);
  const gaps = rules
    .map((rule) => ({ rule, minutes: checker.uncoveredMinutes(rule, placesOf(rule)) & covered }))
    .filter(({ minutes }) => minutes !== 0n);
  return {
    routes: new Map(byRoute.map(({ id, minutes }) => [id, spansOf(minutes, period)])),
    nobody: spansOf(WHOLE_WEEK & ~covered, period),
    partly: spansOf(unionOf(gaps), period),
    partlyRules: gaps.map(({ rule }) => rule),
  };
}

const unionOf = (sets: readonly { readonly minutes: bigint }[]): bigint =>
  sets.reduce((union, { minutes }) => union | minutes, 0n);

/** No time zone changes its offset twice within a few days, so each adds at most one cut. */
function splitAtOffsetChanges(period: Span, timeZones: ReadonlySet<string>): readonly Span[] {
  const changes = [...timeZones].flatMap((timeZone) => findOffsetChange(period, timeZone) ?? []);
  const starts = [...new Set([period.fromMs, ...changes])].toSorted((a, b) => a - b);
  return starts.map((fromMs, index) => ({ fromMs, toMs: starts[index + 1] ?? period.toMs }));
}

function findOffsetChange({ fromMs, toMs }: Span, timeZone: string): number | undefined {
  const offsetAt = createUtcOffsetLookup(timeZone);
  const initial = offsetAt(fromMs);
  if (offsetAt(toMs - 1) === initial) return undefined;
  let before = Math.floor(fromMs / OFFSET_STEP_MS);
  let after = Math.floor((toMs - 1) / OFFSET_STEP_MS);
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2);
    if (offsetAt(middle * OFFSET_STEP_MS) === initial) before = middle;
    else after = middle;
  }
  return after * OFFSET_STEP_MS;
}

function joinAdjacent(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = [];
  for (const span of spans) {
    const last = joined.at(-1);
    if (last?.toMs === span.fromMs) joined[joined.length - 1] = { fromMs: last.fromMs, toMs: span.toMs };
    else joined.push(span);
  }
  return joined;
}
