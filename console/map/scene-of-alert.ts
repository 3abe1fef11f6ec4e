import type { AlertDetails } from '../../contracts/api/alerts.ts';
import type { Place } from '../../contracts/api/zones-and-rules.ts';
import type { Severity } from '../../core/alerts/alert.ts';
import { formatMeasure } from '../format/measures.ts';
import { positionOf } from '../components/arrivals.ts';
import { shakingPeriod, type Earthquake } from '../components/earthquake.ts';
import type { ScenePlace, Vote } from './scene.ts';

/** The triggered stations. */
export function votesOf(
  { witnesses, severity, transitions, agreement }: AlertDetails,
  locale: string,
): readonly Vote[] {
  const least = transitions[0]?.severity ?? severity;
  const strongest = Math.max(...witnesses.map(({ vote }) => vote?.peak ?? 0));
  return witnesses.flatMap(({ id, name, position, vote }) => {
    if (vote === null || position === null || id === null) return [];
    return {
      id,
      position: positionOf(position),
      name: name ?? id,
      order: vote.order,
      isNumbered: vote.order <= (agreement?.needed ?? Infinity),
      severity: severityOf(vote.peak, strongest, severity, least),
      value: formatMeasure(vote.peak, vote.unit, locale),
    };
  });
}

/** A vote that is well below the strongest ones has not made the alert what it is. */
function severityOf(peak: number, strongest: number, worst: Severity, least: Severity): Severity {
  return peak >= strongest / 4 ? worst : least;
}

/** In order of label priority: named places, then warned towns, then other towns. Only warned places get a countdown. */
export function scenePlacesOf(alert: Earthquake | undefined, others: readonly Place[]): readonly ScenePlace[] {
  const warned = alert?.places ?? [];
  const periods = new Map(warned.map((place) => [place.id, alert && shakingPeriod(alert, place)]));
  return [...warned, ...others.filter(({ id }) => !periods.has(id))]
    .map(({ id, name, position, named = false }) => {
      return { id, name, position: positionOf(position), isNamed: named, shaking: periods.get(id) };
    })
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed));
}
