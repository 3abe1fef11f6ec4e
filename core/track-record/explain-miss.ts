import { independentVoters } from '../detection/quorum/trigger.ts';
import type { LocatedDevice } from '../detection/quorum/presence.ts';
import type { QuorumRule } from '../detection/rules/rule.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import type { MissCause } from './entry.ts';
import { originMs } from './judge.ts';
import type { RaisedAlert } from './match-alerts.ts';

export interface MissFacts {
  readonly alerts: readonly RaisedAlert[];
  /** Those within `triggerReachM`, and whether they recorded the P wave and sent it in time. */
  readonly stations: readonly (LocatedDevice & { readonly hasData: boolean; readonly isTimely: boolean })[];
  readonly wasFoundLate: boolean;
  readonly wasDetecting: boolean;
}

/** About how far an earthquake triggers stations: 100 km for an M4. */
export const triggerReachM = ({ magnitude }: ListedEarthquake, rule: QuorumRule | undefined): number =>
  Math.min(rule?.within_m ?? 300_000, 1000 * 10 ** ((magnitude + 0.4) / 2.2));

export function explainMiss(event: ListedEarthquake, rule: QuorumRule | undefined, facts: MissFacts): MissCause {
  const { alerts, stations, wasFoundLate, wasDetecting } = facts;
  const areTooFew = (counts: (station: MissFacts['stations'][number]) => boolean): boolean =>
    independentVoters(stations.filter(counts)).length < (rule?.k ?? 3);
  if (wasFoundLate) return 'late';
  if (areTooFew(() => true)) return 'few-stations';
  if (areTooFew(({ hasData }) => hasData)) return 'offline';
  if (areTooFew(({ isTimely }) => isTimely)) return 'late';
  const isDuring = ({ earthquake: { beganMs, publishedMs }, isPast }: RaisedAlert): boolean =>
    isPast !== true && beganMs - 10_000 <= originMs(event) && originMs(event) <= publishedMs;
  return alerts.some(isDuring) ? 'overlap' : wasDetecting ? 'weak' : 'not-detecting';
}
