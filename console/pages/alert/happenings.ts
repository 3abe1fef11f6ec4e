import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import { formatMeasure } from '../../format/measures.ts';
import { formatMagnitude } from '../../components/earthquake.ts';
import type { Texts } from '../../i18n/en.ts';

export interface Happening {
  readonly atMs: number;
  readonly text: string;
  readonly more?: string | undefined;
  /** The alert itself has changed. */
  readonly isKey: boolean;
}

interface Known {
  readonly alert: AlertDetails;
  /** When half of the people were told. */
  readonly halfToldMs: number | undefined;
}

/** Behind those that were needed. */
const MOST_MORE = 5;
const MAX_ARRIVALS = 3;
/** The magnitude is revised about once a second. The timeline shows steps of this size, and the last value. */
const MAGNITUDE_STEP = 0.5;

/** What happened, in the order of its times. */
export function happeningsOf({ alert, halfToldMs }: Known, t: Texts, locale: string): readonly Happening[] {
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
    const isWorse = index > 0 && transition.kind === 'updated' && isKey && measure !== undefined && readings.length > 0;
    const strongest = Math.max(...readings.map(({ value }) => value));
    const more = isWorse
      ? t.one.upTo(formatMeasure(strongest, unit ?? alert.strongest?.unit ?? null, locale))
      : undefined;
    const foreign = index === 0 && foreignVotes > 0 ? t.one.foreignVotes(foreignVotes) : undefined;
    const at = alert.past === true ? transition.at : transition.decided_at;
    // A past alert has the worst severity of its excursion, which may have begun with a lower one.
    const isPastRaise = alert.past === true && transition.kind === 'raised';
    const line = isPastRaise ? t.sensorHealth.pastAlertBegan(t.severity[transition.severity]) : text;
    if (line !== '') tell(at, line, isKey, transition.note ?? more ?? foreign);
  });
  if (alert.past === true) tell(alert.raised_at, t.sensorHealth.pastAlertFound);
  if (halfToldMs !== undefined) tell(halfToldMs, t.told.halfTold);
  for (const { decided_at: at, text } of revisionsOf(transitions, t, locale)) tell(at, text);
  const places = alert.state === 'cancelled' ? [] : (alert.places ?? []);
  for (const { name, arrives_at: at } of places.slice(0, MAX_ARRIVALS)) {
    if (at !== null) tell(at, t.earthquake.sWaveReaches(name));
  }
  return found.sort((a, b) => a.atMs - b.atMs);
}

/** The revisions of an earthquake that are worth a line. */
function revisionsOf(transitions: readonly AlertTransition[], t: Texts, locale: string) {
  const magnitudes = transitions.map(({ evidence }) => evidence.shaking?.magnitude);
  const last = magnitudes.findLast((magnitude) => magnitude !== undefined);
  const settledIndex = magnitudes.findLastIndex((magnitude) => magnitude !== undefined && magnitude !== last) + 1;
  const locatedIndex = transitions.findIndex(({ evidence }) => evidence.origin !== undefined);
  let shown: number | undefined;
  return transitions.flatMap(({ decided_at }, index) => {
    const lines = index > 0 && index === locatedIndex ? [t.earthquake.located] : [];
    const magnitude = magnitudes[index];
    if (magnitude !== undefined && magnitude !== shown) {
      if (shown === undefined || index >= settledIndex || Math.abs(magnitude - shown) >= MAGNITUDE_STEP) {
        lines.push(t.earthquake.magnitudeIs(formatMagnitude(magnitude, locale)));
        shown = magnitude;
      }
    }
    return lines.map((text) => ({ decided_at, text }));
  });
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
