import type { ReplayDevice, ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { distanceM } from '../../../core/geo/position.ts';
import {
  formatValue,
  largestOrNull,
  meanAbsolute,
  roundOrNull,
  secondsAfter,
  type ReportValue,
} from './report-values.ts';
import { matchAlertsToQuakes, type AlertHistory, type AlertVersion, type MatchedAlert } from './match-alerts.ts';
import type { CataloguedQuake, RecordedQuake } from './network-folder.ts';
import type { NamedPlace } from './places.ts';
import { thirdDeviceTriggerUs } from './replay-recording.ts';
import {
  scorePlaceWarning,
  toAlertVersionSummaries,
  finalIntensityErrors,
  scoreOutcomes,
  scoreSiteWarnings,
} from './score-shaking.ts';
import { scoreTold } from './score-told.ts';
import { findSecondAlert, SECOND_ALERT } from './second-alert.ts';

const AFTERSHOCK_ORIGIN_WITHIN_S = 5;

export type RecordingScore = ReturnType<typeof scoreRecording>;

export function scoreRecording(
  quake: RecordedQuake,
  transitions: readonly ReplayTransition[],
  devices: readonly ReplayDevice[],
  places: readonly NamedPlace[] = [],
) {
  const catalogue = [...(quake.expectsSilence ? [] : [quake]), ...quake.others, ...quake.aftershocks];
  const { matched, phantoms: unmatched } = matchAlertsToQuakes(catalogue, transitions, devices);
  const { history = [], versions = [] } = matched.get(quake) ?? {};
  const second = findSecondAlert(quake, history, unmatched);
  const phantoms = unmatched.filter((alert) => alert !== second);
  const uncancelled = versions.filter(({ kind }) => kind !== 'cancelled');
  const described = toAlertVersionSummaries(quake, history, devices);
  const { observed } = quake;
  const sites = devices.flatMap(({ device, position }) =>
    position && observed?.some((site) => site.device === device) !== false ? position : [],
  );
  const shown = scoreTold(quake, history, sites);
  return {
    recording: quake.recording,
    expect: quake.expectsSilence ? 'silence' : 'alert',
    detected: versions.length > 0,
    cancelled: uncancelled.length < versions.length,
    false_alerts: phantoms.length,
    phantoms: phantoms.map((phantom) => describePhantom(quake, phantom)),
    second_alert: second === undefined ? null : describePhantom(quake, second),
    alert_s_after_origin: secondsAfter(quake.originUs, versions[0]?.publishedUs),
    cleared_s_after_origin: secondsAfter(quake.originUs, versions.find(({ kind }) => kind === 'cleared')?.publishedUs),
    third_trigger_s_after_origin: secondsAfter(quake.originUs, thirdDeviceTriggerUs(transitions, quake)),
    severity_first: versions[0]?.severity ?? null,
    severity_highest: severitySchema.options.find((one) => versions.some(({ severity }) => severity === one)) ?? null,
    ...scoreEpicentre(quake, uncancelled),
    ...scoreMagnitude(quake, uncancelled),
    aftershocks: quake.aftershocks.length,
    aftershocks_found: quake.aftershocks.filter((one) => hasOriginTimeOf(one, matched.get(one))).length,
    aftershock_magnitude_errors: quake.aftershocks.flatMap((one) => {
      const highest = highestMagnitudeOf(matched.get(one)?.versions ?? []);
      return roundOrNull((highest ?? NaN) - one.magnitude, 2) ?? [];
    }),
    sites_vi: observed === undefined ? null : scoreSiteWarnings(observed, described, 6),
    sites: observed === undefined ? null : scoreSiteWarnings(observed, described),
    intensity_error_final: observed === undefined ? null : meanAbsolute(finalIntensityErrors(observed, described)),
    ...shown,
    outcomes: { ...scoreOutcomes(observed ?? [], described, history, devices), level_falls: shown.told.level_falls },
    places: places.map((place) => scorePlaceWarning(quake, uncancelled, place)),
    versions: described,
  };
}

function scoreEpicentre(quake: CataloguedQuake, versions: AlertHistory) {
  const origins = versions.flatMap(({ evidence }) => evidence.origin ?? []);
  const [first, last] = [origins[0], origins.at(-1)];
  return {
    epicentre_error_km_first: roundOrNull(first && distanceM(first, quake) / 1000, 1),
    epicentre_error_km_final: roundOrNull(last && distanceM(last, quake) / 1000, 1),
    stated_error_km_first: roundOrNull(first && first.error_m / 1000, 1),
    stated_error_km_final: roundOrNull(last && last.error_m / 1000, 1),
    origin_time_error_s_final: secondsAfter(quake.originUs, last?.time_us),
  };
}

/** Scores the first magnitude estimate, the one current 5 s after the first alert, and the last. */
function scoreMagnitude(quake: RecordedQuake, versions: AlertHistory) {
  const estimates = versions.filter((version) => magnitudeOf(version) !== null);
  const after5sUs = (versions[0]?.publishedUs ?? 0) + 5e6;
  const first = magnitudeOf(estimates[0]);
  const after5s = magnitudeOf(estimates.findLast(({ publishedUs }) => publishedUs <= after5sUs));
  const final = magnitudeOf(estimates.at(-1));
  const errorOf = (estimate: ReportValue): ReportValue =>
    estimate === null ? null : roundOrNull(estimate - quake.magnitude, 2);
  return {
    catalogue_magnitude: quake.expectsSilence ? null : quake.magnitude,
    magnitude_first: first,
    magnitude_after_5_s: after5s,
    magnitude_final: final,
    magnitude_highest: highestMagnitudeOf(versions),
    magnitude_error_highest: errorOf(highestMagnitudeOf(versions)),
    magnitude_error_first: errorOf(first),
    magnitude_error_after_5_s: errorOf(after5s),
    magnitude_error_final: errorOf(final),
  };
}

function highestMagnitudeOf(versions: AlertHistory): ReportValue {
  return largestOrNull(versions.map(magnitudeOf), 1);
}

function magnitudeOf(version: AlertVersion | undefined): ReportValue {
  return version?.evidence.shaking?.magnitude ?? null;
}

function hasOriginTimeOf(quake: CataloguedQuake, alert: MatchedAlert | undefined): boolean {
  const origin = alert?.versions.findLast(({ evidence }) => evidence.origin !== undefined)?.evidence.origin;
  return origin !== undefined && Math.abs(origin.time_us - quake.originUs) <= AFTERSHOCK_ORIGIN_WITHIN_S * 1e6;
}

function describePhantom(quake: CataloguedQuake, history: AlertHistory) {
  const last = history.at(-1);
  return {
    raised_s_after_origin: secondsAfter(quake.originUs, history[0]?.publishedUs),
    origin_s_after_origin: secondsAfter(quake.originUs, last?.evidence.origin?.time_us),
    distance_km: roundOrNull(last && distanceM(last.position, quake) / 1000, 0),
    magnitude: magnitudeOf(last),
  };
}

export function formatRecordingScore(score: RecordingScore): string {
  const falseAlerts = `${score.false_alerts} false alerts`;
  if (score.expect === 'silence') return `silence expected; ${falseAlerts}`;
  if (!score.detected) return `not detected; ${falseAlerts}`;
  const magnitudes = [score.magnitude_first, score.magnitude_after_5_s, score.magnitude_final]
    .map(formatValue)
    .join(', ');
  return [
    `alert at ${formatValue(score.alert_s_after_origin)} s, ${score.severity_highest}${score.cancelled ? ', cancelled' : ''}`,
    `M ${magnitudes}, highest ${formatValue(score.magnitude_highest)} (catalogue ${formatValue(score.catalogue_magnitude)})`,
    score.epicentre_error_km_final === null
      ? 'no origin'
      : `epicentre ${formatValue(score.epicentre_error_km_first)} km off, finally ${score.epicentre_error_km_final} (stated ${formatValue(score.stated_error_km_final)})`,
    ...(score.aftershocks === 0 ? [] : [`${score.aftershocks_found} of ${score.aftershocks} aftershocks`]),
    ...score.places.map(({ name, warned_s_after_origin: warnedS, warning_s_before_s_wave: leadS }) =>
      warnedS === null
        ? `${name} not warned`
        : `${name} warned at ${warnedS} s, ${formatValue(leadS)} s before the S wave`,
    ),
    ...(score.second_alert === null ? [] : [SECOND_ALERT]),
    falseAlerts,
  ].join('; ');
}
