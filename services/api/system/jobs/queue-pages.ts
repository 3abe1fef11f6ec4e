import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { createBullBoard } from '@bull-board/api';
import { BullMQAdapter } from '@bull-board/api/bullMQAdapter';
import { FastifyAdapter } from '@bull-board/fastify';
import type { FastifyInstance } from 'fastify';
import { jobsApi } from '../../../../contracts/api/endpoints/jobs.ts';
import type { Queue } from '../../../../platform/jobs/job-queues.ts';
import { QUEUE_DASHBOARD_TOKEN_TTL_S } from '../../access/access-tokens.ts';
import type { Authenticate } from '../../http/operation.ts';
import { HttpOnlyCookie, type HttpOnlyCookieOptions } from '../../http/http-only-cookie.ts';
import { checkAccess, registerWithAccessPolicy } from '../../http/route-access-policy.ts';

const require = createRequire(import.meta.url);

const PATH = '/admin/jobs';
const QUEUE_DASHBOARD_POLICY = jobsApi.openQueues.access;
/** The console page that issues the dashboard's cookie. */
const JOBS_PAGE = '/settings/jobs';

/** Like the console's Content-Security-Policy, but allows the `base` element that bull-board uses. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'self'",
  "base-uri 'self'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "object-src 'none'",
  "img-src 'self' data:",
].join('; ');

export const createQueueDashboardCookie = (server: Pick<HttpOnlyCookieOptions, 'port' | 'isSecure'>): HttpOnlyCookie =>
  new HttpOnlyCookie({ ...server, name: 'telltale-queues', path: PATH, maxAgeS: QUEUE_DASHBOARD_TOKEN_TTL_S });

/** A bull-board adapter without the routes that modify queues. */
class ReadOnlyAdapter extends FastifyAdapter {
  override setApiRoutes(routes: Parameters<FastifyAdapter['setApiRoutes']>[0]): FastifyAdapter {
    return super.setApiRoutes(routes.filter(({ method }) => method === 'get'));
  }
}

/** Shows job counts and failures, but hides job data and results. */
function toRedactedAdapter(queue: Queue): BullMQAdapter {
  const adapter = new BullMQAdapter(queue, { readOnlyMode: true });
  adapter.setFormatter('data', () => ({}));
  adapter.setFormatter('returnValue', () => null);
  return adapter;
}

/** Removes third-party fonts and the loading placeholder, whose inline styles violate the policy. */
const sanitisePage = (page: string): string =>
  page.replace(/<link href="https:[^>]*>/, '').replace(/(<div id="root">)[\s\S]*?(<\/div>\s*<script defer)/, '$1$2');

/** Serves the bull-board queue dashboard to admins and redirects everyone else to the console. */
export async function serveQueueDashboard(
  server: FastifyInstance,
  queues: readonly Queue[],
  authenticate: Authenticate,
): Promise<void> {
  const pages = new ReadOnlyAdapter();
  createBullBoard({
    queues: queues.map(toRedactedAdapter),
    serverAdapter: pages,
    options: {
      uiBasePath: dirname(require.resolve('@bull-board/ui/package.json')),
      uiConfig: {
        boardTitle: 'Telltale',
        miscLinks: [{ text: 'Console', url: JOBS_PAGE }],
        hideDocsLink: true,
        // Both would expose other users of the same Redis server.
        hideRedisDetails: true,
        showWorkers: false,
      },
    },
  });
  await registerWithAccessPolicy(server, QUEUE_DASHBOARD_POLICY, async (scope) => {
    scope.addHook('onRequest', async (request, reply) => {
      const caller = await authenticate(request);
      void reply.headers({
        'cache-control': 'no-store',
        'content-security-policy': CONTENT_SECURITY_POLICY,
        // Return to the console when the cookie expires.
        refresh: `${QUEUE_DASHBOARD_TOKEN_TTL_S}; url=${JOBS_PAGE}`,
      });
      // Redirect instead of rejecting: the page keeps polling after its cookie expires, which would get the user
      // blocked.
      if (!caller.ok || checkAccess(QUEUE_DASHBOARD_POLICY, caller.value.actor) !== undefined)
        await reply.redirect(JOBS_PAGE);
    });
    scope.addHook('onSend', (_request, reply, payload, done) => {
      const isPage = String(reply.getHeader('content-type')).startsWith('text/html');
      done(null, isPage && typeof payload === 'string' ? sanitisePage(payload) : payload);
    });
    await scope.register(pages.registerPlugin(), { prefix: PATH });
  });
}
