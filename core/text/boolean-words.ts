/** Words for boolean readings, shared by the console and notifications. */
type BooleanKind = 'opening' | 'leak' | 'smoke' | 'other';
export type BooleanWords = Readonly<Record<BooleanKind, { readonly true: string; readonly false: string }>>;

export const BOOLEAN_WORDS: Readonly<Record<'en' | 'es', BooleanWords>> = {
  en: {
    opening: { true: 'open', false: 'closed' },
    leak: { true: 'leak', false: 'no leak' },
    smoke: { true: 'smoke', false: 'no smoke' },
    other: { true: 'yes', false: 'no' },
  },
  es: {
    opening: { true: 'abierta', false: 'cerrada' },
    leak: { true: 'fuga', false: 'sin fuga' },
    smoke: { true: 'humo', false: 'sin humo' },
    other: { true: 'sí', false: 'no' },
  },
};

const KINDS = { door: 'opening', window: 'opening', open: 'opening', leak: 'leak', smoke: 'smoke' } as const;
type BooleanSubject = keyof typeof KINDS;

const isSubject = (word: string): word is BooleanSubject => Object.hasOwn(KINDS, word);

/** Only the last word counts, so that `front_door` is a door but `door_locked` and `smoke_test` are not misread. */
export function booleanSubjectOf(metric: string): BooleanSubject | undefined {
  const words: readonly string[] = metric.toLowerCase().match(/[a-z]+/g) ?? [];
  const isNegated = words.includes('no') || words.includes('not');
  const last = words.at(-1) ?? '';
  return !isNegated && isSubject(last) ? last : undefined;
}

function kindOf(metric: string): BooleanKind {
  const subject = booleanSubjectOf(metric);
  return subject === undefined ? 'other' : KINDS[subject];
}

export const isOpening = (metric: string): boolean => kindOf(metric) === 'opening';

/** A boolean reading in lowercase words that fit its metric: `open`, `no leak`, `smoke`, otherwise `yes` or `no`. */
export function wordForBoolean(value: boolean, metric: string, words: BooleanWords): string {
  return words[kindOf(metric)][value ? 'true' : 'false'];
}

/** Things that are switched, such as `pump` or `valve_2`, but not `pump_error`. */
const SWITCHED = /(?:^|[_.-])(?:pump|valve|fan|relay|heater|motor|compressor|switch|light)[_.-]?\d*$/i;

export const isSwitched = (metric: string): boolean => SWITCHED.test(metric);

export const SWITCHED_WORDS = { en: { on: 'on', off: 'off' }, es: { on: 'encendido', off: 'apagado' } };
