import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { createBullBoard } from '@bull-board/api';
import { BullMQAdapter } from '@bull-board/api/bullMQAdapter';
import { FastifyAdapter } from '@bull-board/fastify';
import type { FastifyInstance } from 'fastify';
import type { Queue } from '../../../../platform/jobs/job-queues.ts';
import { QUEUES_GOOD_FOR_S } from '../../access/access-tokens.ts';
import type { Authenticate } from '../../http/operation.ts';
import { PrivateCookie, type PrivateCookieOptions } from '../../http/private-cookie.ts';
import { QUEUES_ACCESS } from './queue-routes.ts';
import { refuseAccess, registerWithAccess } from '../../http/access.ts';

const require = createRequire(import.meta.url);

const PATH = '/admin/jobs';
/** Of the console, where admins get their cookie. */
const JOBS_PAGE = '/settings/jobs';

/** As that of the console, but for the `base` that these pages name. */
const POLICY = [
  "default-src 'self'",
  "base-uri 'self'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "object-src 'none'",
  "img-src 'self' data:",
].join('; ');

export const openQueuesCookie = (server: Pick<PrivateCookieOptions, 'port' | 'isSecure'>): PrivateCookie =>
  new PrivateCookie({ ...server, name: 'telltale-queues', path: PATH, goodForS: QUEUES_GOOD_FOR_S });

/** Without the routes that change something. */
class ReadingAdapter extends FastifyAdapter {
  override setApiRoutes(routes: Parameters<FastifyAdapter['setApiRoutes']>[0]): FastifyAdapter {
    return super.setApiRoutes(routes.filter(({ method }) => method === 'get'));
  }
}

/** How many jobs wait, run and have failed, and why: nothing of what they are about. */
function show(queue: Queue): BullMQAdapter {
  const shown = new BullMQAdapter(queue, { readOnlyMode: true });
  shown.setFormatter('data', () => ({}));
  shown.setFormatter('returnValue', () => null);
  return shown;
}

/** Without fonts of another site, and without what is shown for a moment while scripts load: its styles stand in its elements. */
const clean = (page: string): string =>
  page.replace(/<link href="https:[^>]*>/, '').replace(/(<div id="root">)[\s\S]*?(<\/div>\s*<script defer)/, '$1$2');

/** The pages of bull-board, for admins; everybody else gets to the jobs page of the console. */
export async function serveQueues(
  server: FastifyInstance,
  queues: readonly Queue[],
  authenticate: Authenticate,
): Promise<void> {
  const pages = new ReadingAdapter();
  createBullBoard({
    queues: queues.map(show),
    serverAdapter: pages,
    options: {
      uiBasePath: dirname(require.resolve('@bull-board/ui/package.json')),
      uiConfig: {
        boardTitle: 'Telltale',
        miscLinks: [{ text: 'Console', url: JOBS_PAGE }],
        hideDocsLink: true,
        // Both are about all that uses this Redis.
        hideRedisDetails: true,
        showWorkers: false,
      },
    },
  });
  await registerWithAccess(server, QUEUES_ACCESS, async (scope) => {
    scope.addHook('onRequest', async (request, reply) => {
      const caller = await authenticate(request);
      void reply.headers({
        'cache-control': 'no-store',
        'content-security-policy': POLICY,
        // A page that is left open goes back when its cookie has ended.
        refresh: `${QUEUES_GOOD_FOR_S}; url=${JOBS_PAGE}`,
      });
      // No refusal: a page goes on asking when its cookie has ended, and would have its reader blocked.
      if (!caller.ok || refuseAccess(QUEUES_ACCESS, caller.value.actor) !== undefined) await reply.redirect(JOBS_PAGE);
    });
    scope.addHook('onSend', (_request, reply, payload, done) => {
      const isPage = String(reply.getHeader('content-type')).startsWith('text/html');
      done(null, isPage && typeof payload === 'string' ? clean(payload) : payload);
    });
    await scope.register(pages.registerPlugin(), { prefix: PATH });
  });
}
