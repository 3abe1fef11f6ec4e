import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { formatMeasure } from '../../format/measures.ts';
import { positionOf, shakingAt } from '../../pieces/arrivals.ts';
import type { Texts } from '../../texts/en.ts';

export interface Happening {
  readonly atMs: number;
  readonly text: string;
  readonly more?: string | undefined;
  /** The alert itself has changed. */
  readonly isKey: boolean;
}

interface Known {
  readonly alert: AlertDetails;
  readonly places: readonly Place[];
  /** When half of the people were told. */
  readonly halfToldMs: number | undefined;
}

/** Behind those that were needed. */
const MOST_MORE = 5;

/** What happened, in the order of its times. */
export function happeningsOf({ alert, places, halfToldMs }: Known, t: Texts, locale: string): readonly Happening[] {
  const { wave, witnesses, transitions, agreement } = alert;
  const found: Happening[] = [];
  const tell = (at: string | number, text: string, isKey = false, more?: string): void => {
    found.push({ atMs: typeof at === 'string' ? Date.parse(at) : at, text, isKey, more });
  };
  if (wave !== null) tell(wave.at, t.one.itBegins);
  const votes = witnesses.flatMap(({ name, id, vote }) =>
    vote === null || id === null ? [] : { ...vote, device: name ?? id },
  );
  // Votes from other zones have no time of their own, so the first transition carries their count.
  const foreignVotes = witnesses.filter(({ id, vote }) => id === null && vote !== null).length;
  const needed = agreement?.needed ?? 0;
  const more = votes.filter(({ order }) => order > needed);
  // In a dense network each one by itself would hide what else has happened.
  const isCrowd = more.length > MOST_MORE;
  for (const { at, order, device } of isCrowd ? votes.filter((vote) => !more.includes(vote)) : votes) {
    tell(at, order === needed ? t.one.feelsEnough(device, order) : t.one.feels(device));
  }
  if (isCrowd) tell(Math.max(...more.map(({ at }) => Date.parse(at))), t.one.feelMore(more.length));
  transitions.forEach((transition, index) => {
    const { text, isKey } = tellTransition(transition, transitions[index - 1], t);
    const { measure, readings, unit } = transition.evidence;
    const isWorse = index > 0 && isKey && measure !== undefined && readings.length > 0;
    const strongest = Math.max(...readings.map(({ value }) => value));
    const more = isWorse
      ? t.one.upTo(formatMeasure(strongest, unit ?? alert.strongest?.unit ?? null, locale))
      : undefined;
    const foreign = index === 0 && foreignVotes > 0 ? t.one.foreignVotes(foreignVotes) : undefined;
    if (text !== '') tell(transition.decided_at, text, isKey, transition.note ?? more ?? foreign);
  });
  if (halfToldMs !== undefined) tell(halfToldMs, t.told.halfTold);
  const [place] = places;
  if (wave !== null && place !== undefined) {
    const atMs = shakingAt(wave, positionOf(place.position));
    if (atMs > Date.parse(alert.raised_at)) tell(atMs, t.one.shakingIn(place.name));
  }
  return found.sort((a, b) => a.atMs - b.atMs);
}

function tellTransition(
  { kind, severity, actor, acknowledges }: AlertTransition,
  before: AlertTransition | undefined,
  t: Texts,
): { readonly text: string; readonly isKey: boolean } {
  switch (kind) {
    case 'raised':
      return { text: t.one.raisedAs(t.severity[severity]), isKey: true };
    case 'updated': {
      if (acknowledges && actor.kind === 'operator') return { text: t.one.isOnIt(actor.handle), isKey: false };
      // More votes alone change nothing that anybody would do.
      return { text: severity === before?.severity ? '' : t.severity[severity], isKey: true };
    }
    case 'cleared':
      return { text: t.one.ended, isKey: true };
    case 'cancelled':
      return { text: actor.kind === 'operator' ? t.one.cancelledBy(actor.handle) : t.one.withdrawn, isKey: true };
  }
}
