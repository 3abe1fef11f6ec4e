import type { Pool } from 'pg';
import { ruleValidationErrors } from '../../../core/detection/rules/rule-validation.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { lintRules } from '../../../control/alerting/rules/lint-rules.ts';
import { readTriggerSources } from '../../../control/alerting/rules/trigger-sources.ts';
import { RULES_WITH_EXTENSIONS } from '../../../control/alerting/rules/rule-extensions.ts';
import { adviseOnEarthquakeRule } from '../../../core/detection/rules/earthquake-fields.ts';
import { countWithVerb } from '../../output/counted.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { ok, warning, type Finding } from './finding.ts';

/** Warns about enabled rules that cannot fire or are likely to be misconfigured. */
export async function checkRules(database: Pool, redisUrl: string | undefined): Promise<readonly Finding[]> {
  const { rows } = await database.query<{ id: string; definition: object }>(
    `SELECT id, definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition
     FROM (SELECT DISTINCT ON (id) * FROM ${RULES_WITH_EXTENSIONS} ORDER BY id, version DESC) newest WHERE enabled ORDER BY id`,
  );
  const rules: Rule[] = [];
  const findings: Finding[] = [];
  const warn = (id: string, found: string): void => {
    findings.push(warning('rules', `rule ${id}: ${found}`, 'correct it and run "telltale rules apply"'));
  };
  for (const { id, definition } of rows) {
    const parsed = ruleSchema.safeParse(definition);
    if (!parsed.success) warn(id, 'this version cannot read it, and does not evaluate it');
    else rules.push(parsed.data);
  }
  const inspections = await (redisUrl === undefined
    ? lintRules(rules, { database }, null)
    : withRedis(redisUrl, (redis) => lintRules(rules, { database, redis }, null)));
  for (const rule of rules) {
    for (const { member, detail } of ruleValidationErrors(rule)) warn(rule.id, `${member}: ${detail}`);
    const { errors: misfits = [], warnings: doubts = [] } = inspections.get(rule.id) ?? {};
    for (const each of [...misfits, ...doubts]) warn(rule.id, each);
    if (rule.kind !== 'quorum') continue;
    for (const { found, add } of adviseOnEarthquakeRule(rule, await readTriggerSources(database, rule, rules, null))) {
      const fix = `add ${add} to it, in the console or with "telltale rules list --json" and "telltale rules apply"`;
      findings.push(warning('rules', `rule ${rule.id}: ${found}`, fix));
    }
  }
  return findings.length > 0
    ? findings
    : [ok('rules', `${countWithVerb(rules.length, 'rule')} enabled, with no configuration warnings`)];
}
