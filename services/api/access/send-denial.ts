import type { FastifyReply } from 'fastify';
import { problemOf, sendProblem } from '../http/problem-reply.ts';
import type { RequestDenial } from './host-origin-guard.ts';

/** Page loads get a redirect or readable text; API requests get a problem document. */
export async function sendDenial(
  reply: FastifyReply,
  { status, code, detail, location }: RequestDenial,
): Promise<FastifyReply> {
  const { method, headers, url } = reply.request;
  const isPageLoad = method === 'GET' && !url.startsWith('/v1/') && (headers.accept ?? '').startsWith('text/html');
  if (!isPageLoad) return await sendProblem(reply, problemOf(status, code, { detail }));
  void reply.header('cache-control', 'no-store');
  if (location !== undefined) return await reply.redirect(location, 307);
  return await reply.status(status).type('text/plain; charset=utf-8').send(`Telltale: ${detail}\n`);
}
