import { z } from 'zod';
import { rejectWith } from '../../../../control/outcome.ts';
import { accept } from '../../../../core/result.ts';
import type { AccessTokens } from '../../access/access-tokens.ts';
import type { Access } from '../../http/access.ts';
import type { Operations } from '../../http/operation.ts';
import type { PrivateCookie } from '../../http/private-cookie.ts';

/** Queues contain the jobs of all users. */
export const QUEUES_ACCESS: Access = { needs: 'admin', scope: 'global' };

/** Issues the cookie for the queue dashboard, which cannot send an access token. */
export function addQueueRoutes(operations: Operations, tokens: AccessTokens, cookie: PrivateCookie): void {
  operations.add({
    method: 'POST',
    path: '/v1/jobs/queues',
    summary: 'Get a cookie for the queues at /admin/jobs, valid for ten minutes',
    tag: 'Jobs',
    ...QUEUES_ACCESS,
    reply: z.null(),
    status: 204,
    handle: async ({ session }, { reply }) => {
      if (session === undefined)
        return rejectWith('forbidden', 'the queue dashboard needs a session: sign in to the console');
      cookie.set(reply, await tokens.issueForQueues(session));
      return accept(null);
    },
  });
}
