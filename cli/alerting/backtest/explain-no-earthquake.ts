import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import type { QuorumRule, Rule } from '../../../core/detection/rules/rule.ts';
import type { SeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { formatCount } from './format-backtest.ts';

/**
 * Lists the likely reasons why a backtest found no earthquake.
 * @param triggered ids of the stations at which a trigger rule fired
 */
export function explainNoEarthquake(
  rules: readonly Rule[],
  { stations: { length: stations }, strongest, fromUs }: SeismicRecording,
  triggered: readonly string[],
): readonly string[] {
  const quorums = rules.filter((rule): rule is QuorumRule => isEarthquakeRule(rule));
  if (quorums.length === 0) return ['The rules include no earthquake rule: a quorum with seismic wave speeds.'];
  const needed = Math.min(...quorums.map(({ k }) => k));
  const triggerIds = quorums.flatMap(({ triggers }): readonly string[] => triggers);
  const baselineS = Math.max(
    0,
    ...rules.map((rule) => (rule.kind === 'deviation' && triggerIds.includes(rule.id) ? rule.long_s : 0)),
  );
  const reasons: string[] = [];
  if (stations < needed) reasons.push(`Too few stations: the recording has ${stations}, and a quorum needs ${needed}.`);
  if (triggered.length === 0) reasons.push('No station triggered: the motion may be too weak, or outside the period.');
  else {
    const cause =
      triggered.length < needed
        ? `a quorum needs ${needed}`
        : 'the triggers made no quorum: too few fit one origin, or too many neighbours stayed quiet. Check clocks and coordinates';
    reasons.push(`${formatCount(triggered.length, 'station')} triggered (${triggered.join(', ')}), but ${cause}.`);
  }
  if (strongest === undefined || triggered.length === stations) return reasons;
  const { id, peak, unit, peakUs, startUs } = strongest;
  const leadS = Math.max(0, Math.round((peakUs - Math.max(startUs, fromUs)) / 1e6));
  reasons.push(`The largest motion is ${peak.toPrecision(2)} ${unit} at ${id}, ${leadS} s into its data.`);
  if (leadS < baselineS) {
    reasons.push(`Too little lead time can hide an onset: start recordings ${baselineS} s or more before the P wave.`);
  }
  return reasons;
}
