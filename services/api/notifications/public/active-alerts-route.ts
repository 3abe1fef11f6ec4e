import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { FastifyInstance } from 'fastify';
import { RESIDENT_ACTIVE_PATH } from '../../../../contracts/residents/relay.ts';
import { startServiceRequest } from '../../../../platform/http/request-service.ts';
import type { ServiceCertificate } from '../../../../platform/http/service-certificate.ts';
import { problemOf, sendProblem } from '../../http/problem-reply.ts';
import { ReadBatcher } from '../../../../control/read-batcher.ts';
import type { PublicPageSwitch } from './page-switch.ts';

const PATH = '/v1/alerts/active';
/** Shorter than the JavaScript client's timeout. */
const TIMEOUT_MS = 4000;

interface Upstream {
  readonly broadcaster: URL;
  readonly certificate: ServiceCertificate | undefined;
  readonly pageSwitch: Pick<PublicPageSwitch, 'mode' | 'relayHeaders'>;
}

/** Relays the active earthquakes to anonymous pages. Any other request falls through to `/v1/alerts/:id`. */
export function relayActiveAlerts(server: FastifyInstance, upstream: Upstream): void {
  server.addConstraintStrategy({
    name: 'caller',
    storage: () => new Map(),
    deriveConstraint: ({ headers }) =>
      upstream.pageSwitch.mode !== 'off' && headers.authorization === undefined ? 'resident' : 'other',
  });
  const batcher = new ReadBatcher<Awaited<ReturnType<typeof fetchActiveAlerts>>>();
  const options = {
    constraints: { caller: 'resident' },
    config: { access: 'public' },
    schema: { hide: true },
  } as const;
  server.get(PATH, options, async (request, reply) => {
    const { search } = new URL(request.url, upstream.broadcaster);
    const response = await batcher.read(search, () => fetchActiveAlerts(upstream, search)).catch(() => undefined);
    if (response?.status === 200) return await reply.type('application/json; charset=utf-8').send(response.body);
    const problem =
      response?.status === 400
        ? problemOf(400, 'malformed-request', { detail: response.body.toString().trim() })
        : problemOf(503, 'temporary-reduced-capacity', { detail: 'the alert stream is unavailable', retry_after_s: 2 });
    return await sendProblem(reply, problem);
  });
}

async function fetchActiveAlerts({ broadcaster, certificate, pageSwitch }: Upstream, search: string) {
  const options = { headers: pageSwitch.relayHeaders, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const request = startServiceRequest(new URL(RESIDENT_ACTIVE_PATH + search, broadcaster), options, certificate);
  // An error after the response has begun also fails its body.
  request.on('error', () => undefined).end();
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await buffer(response) };
}
