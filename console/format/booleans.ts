import type { Texts } from '../i18n/en.ts';

type BooleanKind = keyof Texts['booleans'];

/** Only the last word counts, so that `front_door` is a door but `door_locked` and `smoke_test` are not misread. */
const KINDS: ReadonlyMap<string, BooleanKind> = new Map([
  ['door', 'opening'],
  ['window', 'opening'],
  ['open', 'opening'],
  ['leak', 'leak'],
  ['smoke', 'smoke'],
]);

function kindOf(metric: string): BooleanKind {
  const words: readonly string[] = metric.toLowerCase().match(/[a-z]+/g) ?? [];
  const isNegated = words.includes('no') || words.includes('not');
  return (isNegated ? undefined : KINDS.get(words.at(-1) ?? '')) ?? 'other';
}

/** A boolean reading in lowercase words that fit its metric: `open`, `no leak`, `smoke`, otherwise `yes` or `no`. */
export function formatBoolean(value: boolean, metric: string, t: Texts): string {
  return t.booleans[kindOf(metric)][value ? 'true' : 'false'];
}
