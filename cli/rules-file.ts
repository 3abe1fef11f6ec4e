import { formatRuleErrors, parseNewRules, parseRules } from '../control/alerting/rules/parse-rules.ts';
import type { Outcome } from '../control/outcome.ts';
import type { Rule } from '../core/detection/rules/rule.ts';
import { readJsonFile } from '../platform/files/read-json-file.ts';
import { tellAside } from './output/tell.ts';
import { takeListed } from './take-outcome.ts';

/** The rules of a file: one, a list of them, or what `rules list --json` prints. */
export function readRules(file: string): readonly Rule[] {
  return take(file, parseRules(readJsonFile(file)));
}

/** The same for rules that are to be applied. */
export function readNewRules(file: string): readonly Rule[] {
  return take(file, parseNewRules(readJsonFile(file)));
}

/** The same for rules that are tried, also stored ones: a rule that cannot work would look like one that finds nothing. */
export function readTriedRules(file: string): readonly Rule[] {
  const rules = readRules(file);
  for (const mistake of rules.flatMap(formatRuleErrors)) tellAside(`warning: ${mistake}`);
  return rules;
}

function take(file: string, rules: Outcome<readonly Rule[]>): readonly Rule[] {
  return takeListed(rules, `${file}: nothing is taken from it`, ({ detail }) => detail);
}
