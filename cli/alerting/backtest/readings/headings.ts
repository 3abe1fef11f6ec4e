/** Splits a heading such as `Water Level, feet (S/N: 1)` or `power_kW` into what was measured and its unit. */
import { convertsTo, isTemperature, parseUnitFor, toPlainText, type FileUnit } from './unit-names.ts';

const BRACKETS = /[([]([^()[\]]*)[)\]]/g;
/** Prometheus's and InfluxDB's labels, as Grafana puts them into a heading. */
const LABELS = /\{[^{}]*\}/;
const LABEL = /(?<key>[\w.]+)\s?[=:]\s?(?:"(?<quoted>[^"]*)"|(?<plain>[^,}]*))/g;
const UNIT_SIGN = /[°*]\s?[CFK]\b|%\s?(?:RH)?/i;
/** Such as `TempF` and `tempc`. */
const GLUED_SCALE = /(?<=temp(?:erature)?)(?=[cf]\b|[cf]_)/gi;
const CAMEL_CASE = /(?<=[a-z]{2})(?=[A-Z][a-z])/g;
const WORD_BREAK = /[\s_/.:-]+/;
/** Brackets that hold no unit: a serial number, a number, or a statistic. */
const REMARK = /[:=]|^#?[\d_]+$|^(?:avg|average|mean|smp|sample|inst\w*|raw|unitless|-+)$/i;
const STATISTIC = /^(?:avg|average|mean|min|max|last|total|value|#?\d+)$/i;
/** Symbols that are also ordinary words, or the letter of a probe. */
const WORDLIKE_SYMBOL = /^(?:[a-uw-z]|in|min|count|bar|meters?|yard|hours?|days?|seconds?)$/i;
/** `level_in` may be in inches or at the inlet, and `flow_meter` is a device. */
const AMBIGUOUS_SUFFIX = /^(?:in|meter|yard)$/i;
const MAX_HEADING_LENGTH = 300;

const SYNONYMS: readonly (readonly [pattern: RegExp, word: string])[] = [
  [/(?:\btemp|temperatur[ae]?)(?=\d|\b)/g, ' temperature '],
  [/\b(?:rh|hum(?:id\w*|edad)?)(?=\d|\b)/g, 'humidity '],
  [/\b(?:gau?ge height|stage|lvl)\b/g, 'level'],
  [/\bpress?\b/g, 'pressure'],
  [/\b(?:discharge|streamflow)\b/g, 'flow'],
];

export type HeadingUnit =
  | { readonly kind: 'stated'; readonly unit: FileUnit }
  | { readonly kind: 'absent' }
  /** Text in the place of a unit that is not known, or may be something else. */
  | { readonly kind: 'unclear'; readonly text: string };

/** Qualifiers are the texts that may be a unit: those in brackets or after a comma, and a sign such as `°C` or `%`. */
function splitHeading(heading: string): { readonly name: string; readonly qualifiers: readonly string[] } {
  const text = toPlainText(heading.slice(0, MAX_HEADING_LENGTH)).replace(LABELS, ' ');
  const bracketed = [...text.matchAll(BRACKETS)].flatMap(([, inside = '']) => inside.split(','));
  const [start = '', ...afterCommas] = text.replace(BRACKETS, ' ').split(',');
  const parts = [...bracketed, ...afterCommas].map((part) => part.trim()).filter((part) => part !== '');
  const sign = UNIT_SIGN.exec(start)?.[0];
  const qualifiers = [...parts.map(withoutWordsBeforeSign), ...(sign === undefined ? [] : [sign])];
  return { name: start.replace(UNIT_SIGN, ' ').replace(GLUED_SCALE, ' ').trim(), qualifiers };
}

/** `probe °F` is in °F, but `0.1 °C` is not in °C. */
function withoutWordsBeforeSign(part: string): string {
  return part.replace(/^(?:\p{L}{2,}\s)+(?=°\s?[CF]$)/u, '').replace(/^in (?=\S+$)/, '');
}

/** The words of a heading's or a metric's name, in lower case and with usual abbreviations spelled out. */
export function wordsOf(heading: string): readonly string[] {
  let text = splitHeading(heading).name.replace(CAMEL_CASE, ' ').normalize('NFKD').replace(/\p{M}/gu, '');
  text = text.toLowerCase().replace(/[^\p{L}\d]+/gu, ' ');
  for (const [pattern, word] of SYNONYMS) text = text.replace(pattern, word);
  return text.split(' ').filter((word) => word !== '');
}

/** The labels in a heading such as `temperature{room="cellar"}`, and the heading without them. */
export function splitLabels(heading: string): { readonly name: string; readonly labels: ReadonlyMap<string, string> } {
  const labels = new Map<string, string>();
  const inBraces = LABELS.exec(heading.slice(0, MAX_HEADING_LENGTH))?.[0] ?? '';
  for (const { groups = {} } of inBraces.matchAll(LABEL)) {
    labels.set(groups['key'] ?? '', groups['quoted'] ?? groups['plain']?.trim() ?? '');
  }
  return { name: labels.size === 0 ? heading : heading.replace(LABELS, '').trim(), labels };
}

interface Candidate {
  readonly text: string;
  readonly unit: FileUnit;
  /** The text may well mean something else than the unit. */
  readonly isAmbiguous: boolean;
}

/** @param ruleUnit tells a unit from a word that is spelled like one, such as the A of `Probe A` */
export function unitOfHeading(heading: string, ruleUnit: string | undefined): HeadingUnit {
  const { name, qualifiers } = splitHeading(heading);
  const inQualifiers = unitsInQualifiers(qualifiers, ruleUnit);
  const candidates = [...inQualifiers, ...unitsInName(name, ruleUnit)];
  const compatible = candidates.filter(({ unit }) => ruleUnit === undefined || convertsTo(ruleUnit, unit));
  // Qualifiers come first, so their unit is preferred to one in the name.
  const unambiguous = compatible.filter(({ isAmbiguous }) => !isAmbiguous);
  const [preferred] = unambiguous;
  if (preferred !== undefined) {
    const conflicting = unambiguous.find(({ unit }) => isOtherScale(unit, preferred.unit));
    if (conflicting !== undefined) return { kind: 'unclear', text: `${preferred.text} or ${conflicting.text}` };
    return { kind: 'stated', unit: preferred.unit };
  }

  const [ambiguous] = compatible;
  if (ambiguous !== undefined) return { kind: 'unclear', text: ambiguous.text };

  const isKnownUnit = (text: string): boolean => inQualifiers.some((candidate) => candidate.text === text);
  const unknownUnit = qualifiers.find((text) => !REMARK.test(text) && !isKnownUnit(text));
  if (unknownUnit !== undefined) return { kind: 'unclear', text: unknownUnit };

  const [incompatible] = candidates;
  return incompatible === undefined ? { kind: 'absent' } : { kind: 'stated', unit: incompatible.unit };
}

function unitsInQualifiers(qualifiers: readonly string[], ruleUnit: string | undefined): readonly Candidate[] {
  return qualifiers.flatMap((text) => {
    const unit = parseUnitFor(ruleUnit, text);
    return unit === undefined ? [] : [{ text, unit, isAmbiguous: false }];
  });
}

function isOtherScale(a: FileUnit, b: FileUnit): boolean {
  return convertsTo(a.unit, b) && (a.unit !== b.unit || a.convert(1) !== b.convert(1));
}

/** Finds units among a name's words. One that is incompatible with the rule counts only at the end of the name. */
function unitsInName(name: string, ruleUnit: string | undefined): readonly Candidate[] {
  const words = name.split(WORD_BREAK).filter((word) => word !== '');
  for (let end = words.length; end > 0; end -= 1) {
    const found = unitEndingAt(words.slice(0, end), ruleUnit);
    if (found === undefined) continue;
    const endsName = words.slice(end).every((word) => STATISTIC.test(word));
    const isWordlike = WORDLIKE_SYMBOL.test(found.text);
    const fits = ruleUnit === undefined ? endsName && isTemperature(found.unit.unit) : convertsTo(ruleUnit, found.unit);
    if (fits) {
      const changesValues = found.unit.name !== ruleUnit;
      const mayBeWord = endsName ? AMBIGUOUS_SUFFIX.test(found.text) : isWordlike;
      return [{ ...found, isAmbiguous: mayBeWord && changesValues }];
    }
    if (endsName && !isWordlike) return [{ ...found, isAmbiguous: false }];
  }
  return [];
}

/** Tries the longest spelling first, so that `flow_l_min` is in l/min and not in minutes. */
function unitEndingAt(words: readonly string[], ruleUnit: string | undefined) {
  const lastTwo = words.slice(-2);
  for (const text of [words.slice(-3).join(' '), lastTwo.join('/'), lastTwo.join(' '), words.at(-1) ?? '']) {
    const unit = parseUnitFor(ruleUnit, text);
    if (unit !== undefined) return { text, unit };
  }
  return undefined;
}
