import { z } from 'zod';
import { listRules as list, type ListedRule } from '../../../control/alerting/rules/visible-rules.ts';
import { muteWindowSchema } from '../../../core/detection/rules/active-hours.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';

export async function listRules(options: OutputOptions): Promise<void> {
  const rules = await withCommandStores((stores) => list(stores, localOperator()));
  const rows = rules.map((rule) => [
    rule.rule,
    String(rule.version),
    rule.kind,
    stateOf(rule),
    textOf(rule.definition['severity']),
    textOf(rule.definition['headline']),
    rule.applied_at,
  ]);
  const headers = ['rule', 'version', 'kind', 'state', 'severity', 'headline', 'applied'];
  printResult(options, { rules }, rules.length === 0 ? ['no rules'] : formatTable(headers, rows));
}

function stateOf({ enabled, definition }: ListedRule): string {
  if (!enabled) return 'disabled';
  const mutes = z.array(ignoringUnknownFields(muteWindowSchema)).safeParse(definition['mutes']).data ?? [];
  return mutes.some(({ until }) => Date.parse(until) > Date.now()) ? 'muted' : 'enabled';
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
