/** Which of a place's earthquakes comes first. `decide` sees only one of them, and this sees them together. */
import { compareRanks, type Rank } from '../compare-ranks.ts';
import { intensityClass } from '../seismology/intensity.ts';
import { maxIntensityInArea } from '../seismology/shaking.ts';
import type { Exposure } from './assess.ts';
import {
  DRILL_CLASS,
  isOngoing,
  isOrder,
  levelOf,
  NOW_MS,
  rankOfWarning,
  STRONG_CLASS,
  type PlaceWarning,
  TOLD_LEVEL,
} from './decide.ts';
import { isSecondAlertOf } from './second-alert.ts';

/** An earthquake, seen from one place. */
export interface LocalEarthquake extends PlaceWarning {
  readonly exposure: Exposure;
  /** The class that the summary gives, which a catalogue or a measurement may have corrected. */
  readonly reportedLevel?: number | undefined;
}

/** An earthquake of the official catalogue that was felt at the place, and has no alert. */
interface CatalogueEntry {
  readonly time: string;
}

export interface News<Entry> {
  /** Gets the full report, with the advice. */
  readonly headline: LocalEarthquake | undefined;
  /** The latest of what has happened since the headline. Only one, so that the advice stays in view. */
  readonly above: LocalEarthquake | Entry | undefined;
  /** Newest first. */
  readonly below: readonly (LocalEarthquake | Entry)[];
}

export const HEADLINE_MS = 6 * 3_600_000;
/** For this long, a lesser earthquake, a rehearsal or a cancellation is news. */
export const NEWS_MS = 15 * 60_000;
const WITHDRAWAL_SHOWN_MS = 30_000;

export const beganMs = (each: LocalEarthquake | CatalogueEntry): number =>
  'time' in each ? Date.parse(each.time) : each.exposure.earthquake.beganMs;

/** Unlike the origin time, this does not change with the estimate. */
function firstKnownMs({ exposure: { earthquake } }: LocalEarthquake): number {
  const { origins = [], reached = [] } = earthquake.warning_history ?? {};
  const firstUs = Math.min(origins[0]?.at_us ?? Infinity, reached[0]?.at_us ?? Infinity);
  return firstUs === Infinity ? earthquake.beganMs : firstUs / 1000;
}

const isReal = ({ purpose, withdrawnMs }: PlaceWarning): boolean => purpose === 'actual' && withdrawnMs === undefined;
const isStrong = ({ level = 0 }: PlaceWarning): boolean => level >= STRONG_CLASS;

/** The phase can have been decided a moment after `nowMs`. */
export const hasPassed = ({ phase, endsMs }: PlaceWarning, nowMs: number): boolean =>
  phase === 'over' || nowMs >= endsMs;

function sortByRank(earthquakes: readonly LocalEarthquake[], rankOf: (each: LocalEarthquake) => Rank) {
  return [...earthquakes].sort((a, b) => compareRanks(rankOf(a), rankOf(b)));
}

/** A rehearsal says "No earthquake", which is no longer true once a real one has followed it. */
const isOvertaken = (rehearsal: LocalEarthquake, all: readonly LocalEarthquake[]): boolean =>
  rehearsal.purpose !== 'actual' && all.some((each) => isReal(each) && firstKnownMs(each) >= firstKnownMs(rehearsal));

/**
 * After strong shaking, an aftershock under V is only news once it is fading. A swarm would otherwise keep
 * people under cover in a damaged building for minutes.
 *
 * @param listAll called only if needed
 */
export function yieldToAdvice(
  warning: LocalEarthquake,
  listAll: () => readonly LocalEarthquake[],
  nowMs: number,
): LocalEarthquake {
  const mayYield =
    isReal(warning) && warning.estimatedLevel !== undefined && !isStrong(warning) && isFading(warning, nowMs);
  return mayYield && isAftermath(listAll(), nowMs) ? { ...warning, isNews: true, loudness: 'silent' } : warning;
}

/** The phase is not enough, because a countdown can end well before a distant earthquake's waves arrive. */
const isFading = ({ phase, exposure }: LocalEarthquake, nowMs: number): boolean =>
  (phase === 'shaking' || phase === 'unlocated') && nowMs >= exposure.fadesMs;

/** Whether people could take a real warning for the next stage of a drill. */
export const isAfterDrill = (earthquakes: readonly LocalEarthquake[], nowMs: number): boolean =>
  earthquakes.some(
    (each) => each.purpose === 'drill' && each.exposure.intensity >= DRILL_CLASS && nowMs - beganMs(each) < NEWS_MS,
  );

function selectOrders(earthquakes: readonly LocalEarthquake[], nowMs: number): readonly LocalEarthquake[] {
  return earthquakes.filter((each) => isOrder(yieldToAdvice(each, () => earthquakes, nowMs)));
}

/** What fills the screen, most urgent first: orders to take cover, then those that were just withdrawn. */
export function selectWarnings(earthquakes: readonly LocalEarthquake[], nowMs: number): readonly LocalEarthquake[] {
  const isJustWithdrawn = ({ phase, isNews, withdrawnMs = 0, exposure }: LocalEarthquake): boolean =>
    phase === 'withdrawn' && !isNews && withdrawnMs < exposure.endsMs && nowMs < withdrawnMs + WITHDRAWAL_SHOWN_MS;
  const orders = selectOrders(earthquakes, nowMs);
  const hasRealOrder = orders.some(isReal);
  const shown = [...orders, ...earthquakes.filter(isJustWithdrawn)].filter((each) =>
    hasRealOrder ? each.purpose === 'actual' : !isOvertaken(each, earthquakes),
  );
  const ranked = sortByRank(shown, (each) => [Number(isOngoing(each)), each.level ?? 0, firstKnownMs(each)]);
  const leader = findMostUrgent(ranked, nowMs);
  return leader === undefined ? ranked : [leader, ...ranked.filter((each) => each !== leader)];
}

/**
 * The countdown that ends first, preferably to V or more. It gives way only while stronger shaking, from V, is
 * arriving: its seconds would then be taken for time to spare.
 *
 * @param warnings strongest first
 */
function findMostUrgent(warnings: readonly LocalEarthquake[], nowMs: number): LocalEarthquake | undefined {
  const counting = warnings.filter(({ phase }) => phase === 'coming');
  const [countdown] = sortByRank(counting, (each) => [Number(isStrong(each)), -(each.deadlineMs ?? 0)]);
  if (countdown === undefined) return undefined;
  const isArriving = ({ phase, exposure: { warnedMs = 0 } }: LocalEarthquake): boolean =>
    phase === 'now' || (phase === 'unlocated' && nowMs < warnedMs + NOW_MS);
  const isStronger = (each: LocalEarthquake): boolean => isStrong(each) && (each.level ?? 0) > (countdown.level ?? 0);
  return warnings.find((each) => isArriving(each) && isStronger(each)) ?? countdown;
}

/** Whether the place has had strong shaking, whose advice stays on every screen. */
export const isAftermath = (earthquakes: readonly LocalEarthquake[], nowMs: number): boolean =>
  earthquakes.some((each) => needsAdvice(each, nowMs));

const needsAdvice = (each: LocalEarthquake, nowMs: number): boolean =>
  isReal(each) &&
  Math.max(each.level ?? 0, each.reportedLevel ?? 0) >= STRONG_CLASS &&
  hasPassed(each, nowMs) &&
  nowMs - beganMs(each) < HEADLINE_MS;

/** What the page reports while no warning fills it. A false alarm is never news. */
export function selectNews<Entry extends CatalogueEntry>(
  earthquakes: readonly LocalEarthquake[],
  unwarned: readonly Entry[],
  nowMs: number,
): News<Entry> {
  const ageMs = (each: LocalEarthquake | Entry): number => nowMs - beganMs(each);
  const drills = earthquakes.filter(({ purpose }) => purpose === 'drill');
  const isWorthTelling = (each: LocalEarthquake): boolean => {
    if (each.withdrawnMs !== undefined || each.purpose === 'test') return false;
    if (each.purpose === 'actual') return ageMs(each) < HEADLINE_MS;
    const isLater = (other: LocalEarthquake | Entry): boolean => ageMs(other) < ageMs(each);
    if (each.purpose === 'drill' && (each.phase === 'none' || drills.some(isLater))) return false;
    return ageMs(each) < NEWS_MS && !isOvertaken(each, earthquakes) && !unwarned.some(isLater);
  };
  const ranked = sortByRank(earthquakes.filter(isWorthTelling), rankOfNews);
  // The estimate of an earthquake in progress can still grow.
  const inProgress = ranked.find((each) => isReal(each) && !hasPassed(each, nowMs));
  const headline = ranked.find((each) => needsAdvice(each, nowMs)) ?? inProgress ?? ranked[0];
  const others = [
    ...ranked.filter((each, index) => each !== headline && (index === 0 || ageMs(each) < NEWS_MS)),
    ...unwarned.filter((each) => ageMs(each) < HEADLINE_MS),
  ].sort((a, b) => ageMs(a) - ageMs(b));
  const newer = others.filter((each) => headline === undefined || ageMs(each) < ageMs(headline));
  const mayLead = (each: LocalEarthquake): boolean =>
    isReal(each) ? each.exposure.isReached || !hasPassed(each, nowMs) : !isAftermath(earthquakes, nowMs);
  const above = newer.find((each) => 'time' in each || mayLead(each));
  return { headline, above, below: others.filter((each) => each !== above) };
}

/** Among equals at the place, the larger earthquake leads, and then the newer one. No key wavers. */
function rankOfNews(each: LocalEarthquake): Rank {
  const reported = each.reportedLevel === undefined ? each.level : levelOf(each.reportedLevel);
  const peak = maxIntensityInArea(each.exposure.earthquake.shaking?.warned ?? [], () => 0);
  return [...rankOfWarning({ ...each, level: reported }), each.level ?? 0, intensityClass(peak), firstKnownMs(each)];
}

/**
 * Whether the end of a warning must not be announced now. "Over" and "cancelled" would be taken for the end of a real
 * warning that goes on. News has no order to take back, and needs no closing if another one gives the advice.
 * A second alert needs none while the first one's is due.
 */
export function isEndWithheld(ended: LocalEarthquake, earthquakes: readonly LocalEarthquake[], nowMs: number): boolean {
  const warned = earthquakes.filter((each) => isReal(each) && each.phase !== 'none');
  const isNeedless = ended.isNews && ended.announce === 'closing' && warned.some(({ isNews }) => !isNews);
  const isShared = warned.some((first) => sharesClosing(ended, first));
  return isNeedless || isShared || isOvertaken(ended, warned) || selectOrders(earthquakes, nowMs).some(isReal);
}

/**
 * Whether the closing that is due for `first` also closes a second alert, whose own would read as another earthquake.
 * One that brought stronger shaking keeps its own. One that is still running is closed only as news, because a closing
 * waits for every order.
 */
export function sharesClosing(second: LocalEarthquake, first: LocalEarthquake): boolean {
  if (first.announce !== 'closing' || first.isNews || !isReal(second)) return false;
  if (!isSecondAlertOf(second.exposure, first.exposure) || (second.level ?? 0) > (first.level ?? 0)) return false;
  const { announce, told } = second;
  const isRunningAndTold = announce === undefined && told.level > TOLD_LEVEL.nothing && told.end === undefined;
  return announce === 'closing' || isRunningAndTold;
}
