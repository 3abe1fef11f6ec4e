import assert from 'node:assert/strict';
import { ReadingAudit } from '../../testbed/load/audit-readings.ts';
import { auditData } from './data-audit.ts';
import { eventually } from './eventually.ts';
import { assertRollupsAgree } from './rollups.ts';

export type ExpectedReadings = Awaited<ReturnType<typeof openExpected>>;

export async function openExpected(databaseUrl: string) {
  const audit = await ReadingAudit.open(databaseUrl);
  let total = 0;
  return {
    add: audit.add.bind(audit),
    /** Waits until exactly the added readings are stored, `more` than at the last call, and checks the rollups. */
    async assertStored(more: number): Promise<void> {
      total += more;
      const sound = { acknowledged: total, stored: total, lost: 0, altered: 0, unexpected: 0, oldestLostUs: null };
      await auditData(async () => {
        await eventually(async () => assert.deepEqual(await audit.compare(), sound));
        await assertRollupsAgree(audit.client);
      });
    },
    [Symbol.asyncDispose]: () => audit[Symbol.asyncDispose](),
  };
}
