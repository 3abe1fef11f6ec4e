import { explainRefusedBacktest } from '../control/alerting/backtest/refuse-backtest.ts';
import { formatRuleErrors, parseRulesStrict, parseRules } from '../control/alerting/rules/parse-rules.ts';
import type { Outcome } from '../control/outcome.ts';
import { hiddenProbeWarnings } from '../core/detection/rules/rule-warnings.ts';
import type { Rule } from '../core/detection/rules/rule.ts';
import { readJsonFile } from '../platform/files/read-json-file.ts';
import { UsageFailure } from '../platform/lifecycle/command-failure.ts';
import { printNotice } from './output/print.ts';
import { unwrapFileOutcome } from './unwrap-outcome.ts';

/** Reads a file with one rule, a list of rules, or the output of `rules list --json`. */
export function readRules(file: string): readonly Rule[] {
  return unwrapRules(file, parseRules(readJsonFile(file)));
}

/** Reads a rules file with the stricter validation for rules that are about to be applied. */
export function readRulesToApply(file: string): readonly Rule[] {
  return unwrapRules(file, parseRulesStrict(readJsonFile(file)));
}

/**
 * Reads a rules file for a backtest and prints its validation warnings, since a broken rule would look like one that
 * never fires.
 */
export function readBacktestRules(file: string): readonly Rule[] {
  const rules = readRules(file);
  const [refusal] = rules.flatMap((rule) => explainRefusedBacktest(rule) ?? []);
  if (refusal !== undefined) throw new UsageFailure(`${file}: ${refusal}`);
  for (const warning of [...rules.flatMap(formatRuleErrors), ...rules.flatMap(hiddenProbeWarnings)])
    printNotice(`warning: ${warning}`);
  return rules;
}

function unwrapRules(file: string, rules: Outcome<readonly Rule[]>): readonly Rule[] {
  return unwrapFileOutcome(rules, `${file}: invalid rules`, ({ detail }) => detail);
}
