import { tokensApi } from '../../../contracts/api/endpoints/tokens.ts';
import { addToken, revokeToken } from '../../../control/identity/tokens/change-tokens.ts';
import { listApiTokens } from '../../../control/identity/tokens/stored-token.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addApiTokenRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.bind(tokensApi, {
    list: ({ actor, query }) => listApiTokens(stores, actor, query),
    add: ({ actor, body, once }) => once(() => addToken(stores, actor, body)),
    revoke: ({ actor, params }) => revokeToken(stores, actor, params.id),
  });
}
