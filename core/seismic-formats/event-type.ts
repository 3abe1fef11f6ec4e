/** Classifies the event types of QuakeML, and the two-letter codes of the ISC, EMSC and SCEDC. */

/** `uncertain`: probably not an earthquake, such as a suspected blast, but unconfirmed. */
export type EventClass = 'earthquake' | 'other' | 'uncertain';

const WITHDRAWN = /^(not existing|duplicate|deleted)$/;
const MAN_MADE = /explosion|blast|road cut|crash|sonic|acoustic/;
const AT_THE_SURFACE = /collapse|slide|avalanche|eruption|ice ?quake|thunder|meteor|atmospheric/;
/** Quarry blast, nuclear test, explosion, landslide, and the ISC's known explosions. */
const OTHER_CODE = /^(qb|nt|ex|ls|k[hmnqx])$/;
const SUSPECTED_OTHER_CODE = /^s[hmnqx]$/;
const SUSPECTED = /suspected|probable|possible/;
/** The first includes induced earthquakes, and the second has no reliable position. */
const UNDECIDED = /^(anthropogenic event|not locatable)$/;

/** A type that is absent, unknown or new counts as an earthquake: GeoNet lists every unreviewed one as `unknown`. */
export function classifyEventType(text: string): EventClass {
  const type = text.toLowerCase().replaceAll('_', ' ');
  if (UNDECIDED.test(type) || SUSPECTED_OTHER_CODE.test(type)) return 'uncertain';
  const isOther = [WITHDRAWN, MAN_MADE, AT_THE_SURFACE, OTHER_CODE].some((pattern) => pattern.test(type));
  if (!isOther) return 'earthquake';
  return SUSPECTED.test(type) ? 'uncertain' : 'other';
}
