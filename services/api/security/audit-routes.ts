import { z } from 'zod';
import { auditQuerySchema, auditPageSchema } from '../../../contracts/api/audit.ts';
import { AUDIT_ACTIONS } from '../../../control/security/audit/audit-entry.ts';
import { readAudit } from '../../../control/security/audit/list-audit.ts';
import { pageOfRows, decodePageCursor } from '../../../control/cursor.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { loadTokenNames } from '../../../control/identity/tokens/token-names.ts';

const cursorSchema = z.tuple([z.int()]);

export function addAuditRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.add({
    method: 'GET',
    path: '/v1/audit',
    summary: 'Read the audit log, newest first; reading it is logged too',
    tag: 'Security',
    needs: 'admin',
    scope: 'global',
    query: auditQuerySchema.extend({ action: z.enum(AUDIT_ACTIONS, 'is not an audit action').optional() }),
    reply: auditPageSchema,
    handle: async ({ actor }, { query: { limit, after, ...filter } }) => {
      const cursor = decodePageCursor(cursorSchema, after);
      if (!cursor.ok) return cursor;
      const entries = await readAudit(stores, actor, { ...filter, before: cursor.value?.[0], limit: limit + 1 });
      if (!entries.ok) return entries;
      const names = await loadTokenNames(
        stores.database,
        entries.value.map((entry) => entry.actor),
      );
      return successResult(
        pageOfRows(entries.value, limit, {
          map: (entry) => ({ ...entry, token_name: names.get(entry.actor) }),
          sortKey: ({ seq }) => [seq],
        }),
      );
    },
  });
}
