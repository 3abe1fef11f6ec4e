import { z } from 'zod';
import { mayDo, type Actor } from '../../../control/actor.ts';
import { refuse } from '../../../control/outcome.ts';
import { accept } from '../../../core/result.ts';
import type { AccessTokens } from '../access/access-tokens.ts';
import type { Operations } from '../http/operation.ts';
import type { PrivateCookie } from '../http/private-cookie.ts';

/** Queues have the jobs of everybody. */
export const maySeeQueues = (actor: Actor): boolean => mayDo(actor, 'admin') && actor.zones === null;

/** How an admin gets to the pages with the queues, which cannot send an access token. */
export function addQueueRoutes(operations: Operations, tokens: AccessTokens, cookie: PrivateCookie): void {
  operations.add({
    method: 'POST',
    path: '/v1/jobs/queues',
    summary: 'Get a cookie for the queues at /admin/jobs, valid for ten minutes',
    tag: 'Jobs',
    needs: 'admin',
    scope: 'global',
    reply: z.null(),
    status: 204,
    handle: async ({ actor, session }, { reply }) => {
      if (!maySeeQueues(actor)) return refuse('forbidden', 'queues cover all zones, and your account does not');
      if (session === undefined) return refuse('forbidden', 'these pages are for people: sign in to the console');
      cookie.set(reply, await tokens.issueForQueues(session));
      return accept(null);
    },
  });
}
