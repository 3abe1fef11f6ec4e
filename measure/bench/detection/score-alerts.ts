import type { ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import type { QuorumTransition } from '../../../core/detection/quorum/quorum-event.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';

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

export interface AlertScore {
  readonly quakes: readonly ScoredQuake[];
  /** Alerts that match no quake, or duplicate another alert. */
  readonly falseAlerts: number;
}

interface AlertVersions {
  readonly raisedUs: number;
  readonly versions: readonly QuorumTransition[];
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
): AlertScore {
  const alerts = groupByAlert(transitions);
  const matched = new Set<AlertVersions>();
  const scored = quakes.map((quake): ScoredQuake => {
    const match = alerts
      .filter((one) => !matched.has(one))
      .filter(({ raisedUs }) => raisedUs >= quake.originUs && raisedUs - quake.originUs <= withinS * 1e6)
      .find(({ versions: [first] }) => first !== undefined && distanceM(first.position, quake) <= withinM);
    const [first] = match?.versions ?? [];
    const last = match?.versions.findLast(({ kind }) => kind !== 'cancelled');
    if (match === undefined || first === undefined || last === undefined) return { quake, alert: undefined };
    matched.add(match);
    return {
      quake,
      alert: {
        raisedUs: match.raisedUs,
        firstErrorM: distanceM(first.position, quake),
        finalErrorM: distanceM(last.position, quake),
      },
    };
  });
  return { quakes: scored, falseAlerts: alerts.length - matched.size };
}

function groupByAlert(transitions: readonly ReplayTransition[]): readonly AlertVersions[] {
  const alerts = new Map<string, { readonly raisedUs: number; readonly versions: QuorumTransition[] }>();
  for (const decided of transitions) {
    if (decided.of !== 'quorum') continue;
    const { nowUs, rule, transition } = decided;
    const key = `${rule.id}|${transition.subject}`;
    const known = alerts.get(key);
    if (known === undefined) alerts.set(key, { raisedUs: nowUs, versions: [transition] });
    else known.versions.push(transition);
  }
  return [...alerts.values()];
}
