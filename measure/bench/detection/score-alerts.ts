import type { ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { alertHistories } from './match-alerts.ts';

export interface GroundTruthQuake extends Position {
  readonly originUs: number;
}

export interface ScoredQuake {
  readonly quake: GroundTruthQuake;
  /** Undefined if the quake was missed. */
  readonly alert:
    | {
        /** Time the alert was raised, by the platform's clock. */
        readonly raisedUs: number;
        readonly firstErrorM: number;
        /** Epicentre error of the alert's last version. */
        readonly finalErrorM: number;
      }
    | undefined;
}

/** An alert matches a quake if it is raised within this time and distance of the origin. */
export interface MatchWindow {
  readonly withinS: number;
  readonly withinM: number;
}

export function scoreAlerts(
  quakes: readonly GroundTruthQuake[],
  transitions: readonly ReplayTransition[],
  { withinS, withinM }: MatchWindow,
) {
  const unmatched = new Set(alertHistories(transitions));
  const scored = quakes.map((quake): ScoredQuake => {
    const isInTime = (raisedUs: number) => raisedUs >= quake.originUs && raisedUs - quake.originUs <= withinS * 1e6;
    const match = [...unmatched].find(
      ([first]) => first !== undefined && isInTime(first.publishedUs) && distanceM(first.position, quake) <= withinM,
    );
    const first = match?.[0];
    const last = match?.findLast(({ kind }) => kind !== 'cancelled');
    if (match === undefined || first === undefined || last === undefined) return { quake, alert: undefined };
    unmatched.delete(match);
    return {
      quake,
      alert: {
        raisedUs: first.publishedUs,
        firstErrorM: distanceM(first.position, quake),
        finalErrorM: distanceM(last.position, quake),
      },
    };
  });
  return {
    quakes: scored,
    /** Alerts that match no quake, or duplicate another alert. */
    falseAlerts: unmatched.size,
  };
}
