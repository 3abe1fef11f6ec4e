/** Scores what each site is told from one moment to the next, as a resident's page there would show it. */
import { accumulateEvidence } from '../../../core/alerts/warned-area.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import {
  decide,
  DEFAULT_PREFERENCES,
  isOngoing,
  NOT_TOLD,
  reliableMagnitude,
} from '../../../core/place-warning/decide.ts';
import { earthquakeOfTransition, type Earthquake } from '../../../core/place-warning/earthquake.ts';
import { travelTimeS } from '../../../core/seismology/arrival.ts';
import { checkFigures, NONE, withClasses } from '../../../testbed/report/figures.ts';
import { mergeReports } from '../../../testbed/report/report.ts';
import { nestReport } from '../nest-report.ts';
import type { AlertHistory } from './match-alerts.ts';
import type { CataloguedQuake } from './network-folder.ts';
import { listNullFields, roundOrNull, type ReportValue } from './report-values.ts';

const S_WAVE_M_S = 3700;
const STEP_MS = 500;
const MIN_COUNTDOWN_S = 5;
const MARGIN_S = { late: 2, early: 10 };
const TARGETS = { shownShare: 0.5, shownError: 1 };
/** The sites around one earthquake err together, so shares are judged only over this many alerts. */
export const MIN_ALERTS_FOR_SHARES = 10;

/** Each field counts sites. `countdowns_late` and `countdowns_early` are among `countdowns`. */
const NOBODY = {
  sites: 0,
  level_falls: 0,
  countdowns: 0,
  countdown_rises: 0,
  countdowns_late: 0,
  countdowns_early: 0,
  without_level: 0,
};
type ToldCounts = typeof NOBODY;

/** Seconds after the catalogue's origin. */
export const trueArrivalS = (quake: CataloguedQuake, place: Position): number =>
  travelTimeS(distanceM(quake, place), quake.depthM, S_WAVE_M_S);

/** The versions as the alert log publishes them. */
export function toEarthquakes(history: AlertHistory): Earthquake[] {
  let evidence: Evidence | undefined;
  return history.map((version) => {
    const { kind, status, position, atUs, publishedUs } = version;
    evidence = accumulateEvidence(version, evidence, publishedUs);
    const source = { alert_id: '', rule: '', rule_kind: 'quorum', actor: 'detection' };
    return earthquakeOfTransition({
      ...source,
      kind,
      status,
      position,
      at_us: atUs,
      decided_us: publishedUs,
      evidence,
    });
  });
}

export function scoreTold(quake: CataloguedQuake, history: AlertHistory, sites: readonly Position[]) {
  const versions = toEarthquakes(history);
  const last = versions.at(-1);
  return {
    told: sumTold(sites.map((site) => followSite(quake, versions, site))),
    shown_magnitude: (last?.end === 'false-alarm' ? undefined : reliableMagnitude(last?.shaking)) ?? null,
  };
}

function followSite(quake: CataloguedQuake, versions: readonly Earthquake[], site: Position): ToldCounts {
  const shown = versions.flatMap((version, index) => {
    const exposure = assess(version, atPoint(site));
    const untilMs = versions[index + 1]?.publishedMs ?? exposure.endsMs;
    const steps = Math.max(1, Math.ceil((untilMs - version.publishedMs) / STEP_MS));
    const times = Array.from({ length: steps }, (_, step) => version.publishedMs + step * STEP_MS);
    return times.map((nowMs) => decide(exposure, NOT_TOLD, DEFAULT_PREFERENCES, nowMs));
  });
  const ongoing = shown.filter(isOngoing);
  if (ongoing.length === 0) return NOBODY;
  const rises = (values: readonly number[]): number =>
    Number(values.some((value, index) => value > (values[index - 1] ?? value)));
  const timed = ongoing.filter(({ deadlineMs }) => deadlineMs !== undefined);
  const isCountdown = (timed[0]?.seconds ?? 0) >= MIN_COUNTDOWN_S;
  const errorS = (timed.at(-1)?.deadlineMs ?? NaN) / 1000 - quake.originUs / 1e6 - trueArrivalS(quake, site);
  return {
    sites: 1,
    level_falls: rises(shown.map(({ phase, level = 0 }) => (phase === 'none' ? 1 : -level))),
    countdowns: Number(isCountdown),
    countdown_rises: rises(timed.map(({ seconds = 0 }) => seconds)),
    countdowns_late: Number(isCountdown && errorS > MARGIN_S.late),
    countdowns_early: Number(isCountdown && errorS < -MARGIN_S.early),
    without_level: Number(ongoing.at(-1)?.level === undefined),
  };
}

function sumTold(all: readonly ToldCounts[]): ToldCounts {
  const total = { ...NOBODY };
  for (const counts of all) for (const key of Object.keys(total) as (keyof ToldCounts)[]) total[key] += counts[key];
  return total;
}

interface Score extends ReturnType<typeof scoreTold> {
  readonly detected: boolean;
  readonly catalogue_magnitude: ReportValue;
}

/** @param maxLateShare of the countdowns */
export function reportTold(scores: readonly Score[], maxLateShare: number) {
  const told = sumTold(scores.map((score) => score.told));
  const alerts = scores.filter(({ detected }) => detected).length;
  const errors = scores.flatMap(({ shown_magnitude: shown, catalogue_magnitude: truth }) =>
    shown === null || truth === null ? [] : Math.abs(shown - truth),
  );
  const largestError = roundOrNull(Math.max(...errors), 2);
  const report = {
    fields: { told, magnitudes_shown: errors.length, shown_magnitude_error_largest: largestError },
    lines: [
      `${told.sites} sites told, ${told.without_level} of them without a level`,
      `of ${told.countdowns} countdowns, ${told.countdowns_late} ended over ${MARGIN_S.late} s late and ${told.countdowns_early} over ${MARGIN_S.early} s early`,
    ],
  };
  const hasShares = alerts >= MIN_ALERTS_FOR_SHARES;
  const late = hasShares ? { atMost: Math.floor(maxLateShare * told.countdowns) } : {};
  const sites = checkFigures(told, {
    correctness: { level_falls: NONE, countdown_rises: NONE, countdowns_late: late },
  });
  const correctness = {
    shown_magnitude_error_largest: { atMost: TARGETS.shownError },
    magnitudes_shown: hasShares ? { atLeast: Math.ceil(TARGETS.shownShare * alerts) } : {},
  };
  const magnitudes = withClasses(report, { correctness }, listNullFields(report.fields));
  return mergeReports([magnitudes, nestReport(sites, 'told', 'sites told')]);
}
