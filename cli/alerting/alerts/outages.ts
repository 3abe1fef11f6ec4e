import { alertNoteSchema } from '../../../contracts/operations/alerts.ts';
import * as control from '../../../control/alerting/outages/acknowledge-outage.ts';
import { listOutages } from '../../../control/alerting/outages/list-outages.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { parseLimit } from '../../options/parse-limit.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { operatorOf, withDatabaseAndRedis, type ActionOptions } from './operate-alerts.ts';

const MAX_LIMIT = 1000;

export async function printOutages(options: OutputOptions & { readonly limit: string }): Promise<void> {
  const limit = parseLimit('--limit', options.limit, MAX_LIMIT);
  const { items } = await withDatabaseAndRedis((stores) => listOutages(stores, localOperator(), { limit }));
  const rows = items.map(({ began_at: beganAt, state, cause, subject, counts, acknowledged, id }) => {
    return [
      beganAt,
      state,
      cause,
      subject?.name ?? '',
      `${counts.back} of ${counts.total}`,
      acknowledged?.by ?? '',
      id,
    ];
  });
  const headers = ['began', 'state', 'cause', 'where', 'back', 'acknowledged', 'id'];
  printResult(options, { outages: items }, rows.length === 0 ? ['no outages'] : formatTable(headers, rows));
}

export async function acknowledgeOutage(id: string, options: ActionOptions): Promise<void> {
  const actor = operatorOf(options);
  const input = unwrapOutcome(parseInput(alertNoteSchema, { note: options.note }));
  const outage = await withDatabaseAndRedis((stores) => control.acknowledgeOutage(stores, actor, id, input));
  printConfirmation(options, outage, `${outage.acknowledged?.by ?? options.by} acknowledged ${id}`);
}
