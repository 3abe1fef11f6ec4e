import type { AlertDetails } from '../../contracts/api/alerts.ts';
import type { Place } from '../../contracts/api/zones-and-rules.ts';
import type { Severity } from '../../core/alerts/alert.ts';
import { formatQuantity } from '../format/measures.ts';
import { pointToPosition } from '../components/arrivals.ts';
import { assessPlace, type EarthquakeAlert } from '../components/earthquake.ts';
import { withoutDuplicateTowns } from './duplicate-label.ts';
import type { PlaceMarker, TriggeredStationMarker } from './scene.ts';

export function toStationMarkers(
  { witnesses, severity, transitions, agreement }: AlertDetails,
  locale: string,
): readonly TriggeredStationMarker[] {
  const initial = transitions[0]?.severity ?? severity;
  const strongest = Math.max(...witnesses.map(({ vote }) => vote?.peak ?? 0));
  return witnesses.flatMap(({ id, name, position, vote }) => {
    if (vote === null || position === null || id === null) return [];
    return {
      id,
      position: pointToPosition(position),
      name: name ?? id,
      order: vote.order,
      isNumbered: vote.order <= (agreement?.needed ?? Infinity),
      severity: severityOf(vote.peak, strongest, severity, initial),
      value: formatQuantity(vote.peak, vote.unit, locale),
    };
  });
}

/** A station far below the strongest peak is coloured with the alert's initial severity rather than its current one. */
function severityOf(peak: number, strongest: number, worst: Severity, initial: Severity): Severity {
  return peak >= strongest / 4 ? worst : initial;
}

/**
 * The places to label, in order of priority: named places, warned towns, other towns. Only warned places get a
 * countdown.
 */
export function toScenePlaces(alert: EarthquakeAlert | undefined, others: readonly Place[]): readonly PlaceMarker[] {
  const warned = alert?.places ?? [];
  const exposures = new Map(warned.map((place) => [place.id, alert && assessPlace(alert, place)]));
  const markers = [...warned, ...others.filter(({ id }) => !exposures.has(id))]
    .map(({ id, name, position, named = false }) => {
      const exposure = exposures.get(id);
      return {
        id,
        name,
        position: pointToPosition(position),
        isNamed: named,
        shaking: exposure?.countdown && exposure,
      };
    })
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed));
  return withoutDuplicateTowns(markers);
}
