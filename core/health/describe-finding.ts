import { distinctRuleTitles } from '../detection/rules/rule-titles.ts';
import type { Rule } from '../detection/rules/rule.ts';
import type { Finding, FindingCode, FindingOf } from './finding.ts';
import { englishFindingTexts } from './texts/en.ts';
import { spanishFindingTexts } from './texts/es.ts';

const CATALOGUES = { en: englishFindingTexts, es: spanishFindingTexts };
const OVERLOADED = {
  en: 'The machine is very busy, which can cause this: first stop other programs and wait a minute',
  es: 'El equipo está saturado, lo que puede causar esto: antes cierre otros programas y espere un minuto',
};
export type HealthLanguage = keyof typeof CATALOGUES;

export interface FindingText {
  /** The finding's consequence, such as "nothing is detected". */
  readonly title: string;
  readonly cause: string;
  readonly fix: string;
}

/** What the texts call each rule, by id. */
export type RuleNames = ReadonlyMap<string, string>;

export const ruleNamesOf = (rules: readonly Rule[]): RuleNames => distinctRuleTitles(rules, (title) => `"${title}"`);

/** @param ruleNames a rule that is not among them, such as an unreadable one, is called by its id */
export function describeFinding<Code extends FindingCode>(
  finding: FindingOf<Code>,
  language: HealthLanguage = 'en',
  ruleNames?: RuleNames,
): FindingText {
  const nameOfRule = (id: string): string => ruleNames?.get(id) ?? id;
  const { type, id = '' } = finding.subject ?? {};
  const context = {
    subject: type === 'rule' ? nameOfRule(id) : id,
    nameOfRule,
    isTotal: finding.isTotal ?? finding.level !== 'warning',
    below: finding.below,
    isExercise: finding.isExercise ?? false,
  };
  const [title, cause, fix] = CATALOGUES[language][finding.code](finding.facts, context);
  return { title, cause, fix: finding.isOverloaded === true ? `${fix}. ${OVERLOADED[language]}` : fix };
}

/** The devices that a finding's texts can name. */
export function deviceNamesIn({ facts }: Finding): readonly string[] {
  if ('inputs' in facts) return [...new Set(facts.inputs.flatMap(({ names }) => names))];
  if ('names' in facts) return facts.names;
  return 'devices' in facts && typeof facts.devices === 'object' ? facts.devices.map(({ name }) => name) : [];
}
