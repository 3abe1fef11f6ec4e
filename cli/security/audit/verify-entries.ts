import { verifyAudit } from '../../../control/security/audit/verify-audit.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withConfiguredStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export async function verifyAuditLog(options: OutputOptions): Promise<void> {
  const check = unwrapOutcome(
    await withConfiguredStores(({ database, redis }) =>
      verifyAudit({ database, ...(redis !== undefined && { redis }) }, localOperator()),
    ),
  );
  const { entries, first, broken } = check;
  const verified = `${entries} ${entries === 1 ? 'entry' : 'entries'}${entries === 0 ? '' : `, starting at entry ${first}`}`;
  printResult(options, check, broken === null ? [`the audit log's hash chain is intact: verified ${verified}`] : []);
  if (broken !== null)
    throw new CommandFailure(
      `the audit log's hash chain breaks at entry ${broken.seq}, after ${verified}: ${broken.reason}`,
    );
}
