import MiniSearch, { type SearchOptions } from 'minisearch';
import { stemmer } from 'stemmer';

export const SECTIONS_FILE = 'search-sections.json';

export interface SearchSection {
  /** Relative to `/manual/`, with the heading's anchor. */
  readonly address: string;
  readonly page: string;
  readonly heading: string;
  /** What the index says about the page. Only its first section has it. */
  readonly purpose: string;
  readonly text: string;
  readonly examples: string;
  /** Multiplies the section's score. */
  readonly boost: number;
}

export interface SearchHit extends SearchSection {
  readonly excerpt: string;
}

const MAX_HITS = 20;
const EXCERPT_WORDS = 30;
const FIELD_BOOSTS = { heading: 3, purpose: 2, page: 1.5, text: 1, examples: 0.25 };
/** A shorter term would match too many unrelated words as a prefix, or with a typing error. */
const MIN_INEXACT_LENGTH = 4;
const EDITS_PER_LETTER = 0.2;

const STOP_WORDS = new Set(
  `a about am an and any are as at be been but by can could did do does for from get had has have how i if in into is it
  its me my of on or our s should so that the their them then there this to want was we were what when where which while
  who why will with would you your`.split(/\s+/),
);

/** The words of each group are indexed as its first one, because people do not know the manual's terms yet. */
const SYNONYMS = [
  ['no', 'not', 'never', 'nothing', 'cannot', "can't", "didn't", "doesn't", "don't", "isn't", "won't"],
  ['celsius', '°c', 'cel', 'centigrade'],
  ['fahrenheit', '°f'],
  ['alert', 'alarm'],
  ['message', 'notification', 'notify', 'ring'],
  ['limit', 'threshold'],
  ['mute', 'snooze', 'silence'],
  ['fridge', 'refrigerator'],
  ['delete', 'remove'],
  ['boot', 'autostart'],
  ['kubernetes', 'k8s'],
];
const PREFERRED_STEMS = new Map(
  SYNONYMS.flatMap(([first = '', ...others]) => others.map((word) => [stemmer(word), stemmer(first)] as const)),
);

/** Terms that people write as one word or as two. */
const SPELLINGS = [
  [/(?<!broker )\b(?:log|logging|sign|signing)[ -]?in\b/gi, 'signin'],
  [/\be-mail/gi, 'email'],
  [/\bhomeassistant/gi, 'home assistant'],
  [/’/g, "'"],
] as const;

function tokenize(text: string): string[] {
  const normalised = SPELLINGS.reduce((result, [pattern, spelling]) => result.replaceAll(pattern, spelling), text);
  return normalised.match(/°?[\p{L}\p{N}]+(?:'t)?/gu) ?? [];
}

function toTerm(word: string): string | undefined {
  if (STOP_WORDS.has(word.toLowerCase())) return undefined;
  const stem = stemmer(word);
  return PREFERRED_STEMS.get(stem) ?? stem;
}

/** Starts at the sentence after which most of the terms follow. */
function chooseExcerpt(text: string, terms: readonly string[]): string {
  const words = text.split(' ');
  const starts = [...words.keys()].filter((start) => start === 0 || /[.:·]$/.test(words[start - 1] ?? ''));
  const excerpts = starts.map((start) => {
    const excerpt = words.slice(start, start + EXCERPT_WORDS).join(' ');
    const found = new Set(tokenize(excerpt).map(toTerm));
    const ending = start + EXCERPT_WORDS < words.length ? ' …' : '';
    return { excerpt: excerpt + ending, matches: terms.filter((term) => found.has(term)).length };
  });
  return excerpts.reduce((best, next) => (next.matches > best.matches ? next : best)).excerpt;
}

/** Indexes the sections, and returns a function that finds the best ones for a question. */
export function createSearch(sections: readonly SearchSection[]): (query: string) => SearchHit[] {
  const byAddress = new Map<unknown, SearchSection>(sections.map((section) => [section.address, section]));
  const index = new MiniSearch<SearchSection>({
    idField: 'address',
    fields: Object.keys(FIELD_BOOSTS),
    tokenize,
    processTerm: toTerm,
  });
  index.addAll(sections);
  const countSectionsWith = (term: string): number => index.search(term, { processTerm: () => term }).length;
  const options: SearchOptions = {
    boost: FIELD_BOOSTS,
    boostDocument: (address) => byAddress.get(address)?.boost ?? 1,
    // MiniSearch judges rarity within each field, so a common word in a heading would beat a question's one rare word.
    boostTerm: (term) => Math.log(1 + sections.length / (1 + countSectionsWith(term))),
    prefix: (term) => term.length >= MIN_INEXACT_LENGTH,
    fuzzy: (term) => term.length >= MIN_INEXACT_LENGTH && countSectionsWith(term) === 0 && EDITS_PER_LETTER,
  };
  return (query) =>
    index
      .search(query, options)
      .slice(0, MAX_HITS)
      .flatMap(({ id, terms }) => {
        const section = byAddress.get(id);
        return section === undefined
          ? []
          : { ...section, excerpt: chooseExcerpt(section.text || section.examples, terms) };
      });
}
