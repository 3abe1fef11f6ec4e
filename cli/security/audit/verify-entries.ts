import { verifyAudit } from '../../../control/security/audit/verify-audit.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { withKnownStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

export async function verifyEntries(options: OutputOptions): Promise<void> {
  const check = takeOutcome(
    await withKnownStores(({ database, redis }) =>
      verifyAudit({ database, ...(redis !== undefined && { redis }) }, localOperator()),
    ),
  );
  const { entries, first, broken } = check;
  const read = `${entries} ${entries === 1 ? 'entry' : 'entries'}${entries === 0 ? '' : `, starting at entry ${first}`}`;
  tellResult(options, check, broken === null ? [`the audit log's hash chain is intact: verified ${read}`] : []);
  if (broken !== null)
    throw new CommandFailure(`the audit breaks at entry ${broken.seq}, after ${read}: ${broken.reason}`);
}
