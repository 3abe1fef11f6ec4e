import { z } from 'zod';
import { auditApi } from '../../../contracts/api/endpoints/security.ts';
import { decodePageCursor, pageOfRows } from '../../../control/cursor.ts';
import { loadTokenNames } from '../../../control/identity/tokens/token-names.ts';
import { readAudit } from '../../../control/security/audit/list-audit.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

const cursorSchema = z.tuple([z.int()]);

export function addAuditRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.bind(auditApi, {
    list: async ({ actor, query: { limit, after, ...filter } }) => {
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
