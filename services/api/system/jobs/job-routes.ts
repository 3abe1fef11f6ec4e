import { jobsApi } from '../../../../contracts/api/endpoints/jobs.ts';
import { loadTokenNames } from '../../../../control/identity/tokens/token-names.ts';
import { errorOutcome } from '../../../../control/outcome.ts';
import type { DatabaseStore } from '../../../../control/stores.ts';
import type { JobService } from '../../../../control/system/jobs/job-service.ts';
import { successResult } from '../../../../core/result.ts';
import type { AccessTokens } from '../../access/access-tokens.ts';
import type { HttpOnlyCookie } from '../../http/http-only-cookie.ts';
import type { OperationRouter } from '../../http/operation.ts';

interface JobRouteOptions {
  readonly jobs: JobService;
  readonly tokens: AccessTokens;
  /** The queue dashboard cannot send an access token. */
  readonly queuesCookie: HttpOnlyCookie;
}

export function addJobRoutes(
  operations: OperationRouter,
  { database }: DatabaseStore,
  { jobs, tokens, queuesCookie }: JobRouteOptions,
): void {
  operations.bind(jobsApi, {
    list: async ({ actor }) => {
      const listed = await jobs.list(actor);
      const names = await loadTokenNames(
        database,
        listed.map(({ by }) => `token:${by}`),
      );
      const items = listed.map((job) => ({ ...job, token_name: names.get(`token:${job.by}`) }));
      return { ok: true, value: { items, next: null } };
    },
    get: ({ actor, params }) => jobs.find(actor, params.id),
    cancel: ({ actor, params }) => jobs.stop(actor, params.id),
    openQueues: async ({ session, reply }) => {
      if (session === undefined)
        return errorOutcome('forbidden', 'the queue dashboard needs a session: sign in to the console');
      queuesCookie.set(reply, await tokens.issueForQueues(session));
      return successResult(null);
    },
  });
}
