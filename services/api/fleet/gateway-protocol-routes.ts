import type { FastifyRequest } from 'fastify';
import {
  GATEWAY_ENROL_PATH,
  GATEWAY_KEYS_PATH,
  GATEWAY_LIMITS,
  GATEWAY_SYNC_PATH,
  gatewayEnrolReplySchema,
  gatewayEnrolRequestSchema,
  gatewayKeysReplySchema,
  gatewayKeysRequestSchema,
  gatewaySyncReplySchema,
  gatewaySyncRequestSchema,
} from '../../../contracts/protocol/gateway.ts';
import { SERVICES } from '../../../contracts/services.ts';
import type { Actor } from '../../../control/actor.ts';
import { registerGatewayKeys } from '../../../control/fleet/gateways/register-gateway-keys.ts';
import {
  authenticateGateway,
  enrolGateway,
  gatewayActor,
  syncGateway,
} from '../../../control/fleet/gateways/serve-gateway.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { ApiConfig } from '../config.ts';
import type { Authenticate, OperationRouter } from '../http/operation.ts';
import { PROJECTION_TIMEOUT_MS } from './device-changes.ts';

const TAG = 'Gateways';

export interface GatewayProtocolOptions {
  readonly stores: Stores;
  readonly config: Pick<
    ApiConfig,
    'TELLTALE_API_PUBLIC_URL' | 'TELLTALE_API_INGEST_URL' | 'TELLTALE_API_INGEST_PUBLIC_URL'
  >;
  readonly addressOf: (request: FastifyRequest) => string | null;
  /** Adds blocks and rate limits to an authenticator. */
  readonly limited: (authenticate: Authenticate) => Authenticate;
}

/** The routes that a gateway calls. Its secret is valid nowhere else, and no other credential is valid here. */
export function addGatewayProtocolRoutes(operations: OperationRouter, options: GatewayProtocolOptions): void {
  const { stores, config, addressOf, limited } = options;
  const authenticate = limited(async (request) => {
    const gateway = await authenticateGateway(stores, (request.headers.authorization ?? '').replace(/^Bearer /i, ''));
    if (!gateway.ok) return gateway;
    return successResult({ actor: gatewayActor(gateway.value, addressOf(request)), session: undefined });
  });

  operations.addOpen({
    method: 'POST',
    path: GATEWAY_ENROL_PATH,
    summary: "Exchange a gateway's one-time token for its credential",
    tag: TAG,
    body: gatewayEnrolRequestSchema,
    reply: gatewayEnrolReplySchema,
    handle: async ({ body, request }) => {
      const gateway = await enrolGateway(stores, body, addressOf(request));
      return gateway.ok
        ? successResult({ gateway: gateway.value, ingest_url: ingestUrlFor(request, config) })
        : gateway;
    },
  });

  operations.addForGateway(authenticate, {
    method: 'POST',
    path: GATEWAY_SYNC_PATH,
    summary: 'Report status and heard sensors, and get the adopted ones',
    tag: TAG,
    body: gatewaySyncRequestSchema,
    maxBodyBytes: GATEWAY_LIMITS.syncBytes,
    reply: gatewaySyncReplySchema,
    handle: async ({ actor }, { body, request }) =>
      successResult({ ...(await syncGateway(stores, idOf(actor), body)), ingest_url: ingestUrlFor(request, config) }),
  });

  operations.addForGateway(authenticate, {
    method: 'POST',
    path: GATEWAY_KEYS_PATH,
    summary: 'Register the keys of adopted devices',
    tag: TAG,
    body: gatewayKeysRequestSchema,
    reply: gatewayKeysReplySchema,
    handle: async ({ actor }, { body }) => {
      const written = await registerGatewayKeys(stores, actor, idOf(actor), body);
      if (!written.ok) return written;
      await waitForProjection(stores.redis, written.value.registryVersion, PROJECTION_TIMEOUT_MS);
      return successResult(written.value.result);
    },
  });
}

const idOf = ({ name }: Actor): string => name.slice(name.indexOf(':') + 1);

/** By default ingest is on its own port of the host that the gateway reached, with the same scheme: never a downgrade. */
function ingestUrlFor({ headers }: FastifyRequest, config: GatewayProtocolOptions['config']): string {
  const { TELLTALE_API_PUBLIC_URL: publicUrl, TELLTALE_API_INGEST_URL: internalUrl } = config;
  if (config.TELLTALE_API_INGEST_PUBLIC_URL !== undefined) return config.TELLTALE_API_INGEST_PUBLIC_URL;
  // The host guard admits only the public host and loopback names.
  const reached = new URL(`http://${headers.host ?? '127.0.0.1'}`);
  const url =
    publicUrl !== undefined && new URL(publicUrl).hostname === reached.hostname ? new URL(publicUrl) : reached;
  url.port = (internalUrl && new URL(internalUrl).port) || String(SERVICES.ingest.port);
  return url.origin;
}
