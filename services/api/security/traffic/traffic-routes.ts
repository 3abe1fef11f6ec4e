import { Readable } from 'node:stream';
import { z } from 'zod';
import {
  revokedSessionsSchema,
  securityEventPageSchema,
  loggedRequestsSchema,
  newClientBlockSchema,
  activeSessionsSchema,
  requestLogExportQuerySchema,
  requestLogQuerySchema,
  securityEventQuerySchema,
  securitySummarySchema,
  clientBlocksSchema,
  clientBlockSchema,
} from '../../../../contracts/api/security.ts';
import { loadAuditIntegrity } from '../../../../control/security/audit/verify-audit.ts';
import type { Stores } from '../../../../control/stores.ts';
import { blockClient, unblockClient, listClientBlocks } from '../../../../control/security/traffic/block-client.ts';
import { loadSecuritySummary } from '../../../../control/security/traffic/load-security-summary.ts';
import { endAccountSessions, listOpenSessions } from '../../../../control/security/traffic/open-sessions.ts';
import { exportRequests, listRequests } from '../../../../control/security/traffic/list-requests.ts';
import { listSecurityEvents } from '../../../../control/security/traffic/list-events.ts';
import { successResult } from '../../../../core/result.ts';
import type { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { loadTokenNames } from '../../../../control/identity/tokens/token-names.ts';

const TAG = 'Security';

interface TrafficRouteOptions {
  readonly stores: Stores;
  readonly places: GeoIpLookup;
  readonly permissions: PermissionsCache;
}

export function addTrafficRoutes(
  operations: OperationRouter,
  { stores, places, permissions }: TrafficRouteOptions,
): void {
  operations.add({
    method: 'GET',
    path: '/v1/security',
    summary: 'Get traffic, rejections and anomalies of the last 24 hours',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    reply: securitySummarySchema,
    handle: async ({ actor }) => {
      const described = await loadSecuritySummary(stores, actor);
      return described.ok
        ? successResult({
            ...described.value,
            knows_countries: places.isLoaded,
            audit: await loadAuditIntegrity(stores.redis),
          })
        : described;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/requests',
    summary: 'List API requests, newest first; parameters and bodies are not logged',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    query: requestLogQuerySchema,
    reply: loggedRequestsSchema,
    handle: async ({ actor }, { query }) => {
      const listed = await listRequests(stores, actor, query);
      if (!listed.ok) return listed;
      const { items, next } = listed.value;
      const names = await loadTokenNames(
        stores.database,
        items.map(({ who }) => who),
      );
      return successResult({ next, items: items.map((item) => ({ ...item, token_name: names.get(item.who) })) });
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/requests/export',
    summary: 'Export up to 100,000 API requests as CSV',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    query: requestLogExportQuerySchema,
    type: 'text/csv',
    reply: z.string(),
    handle: async ({ actor }, { query, reply }) => {
      const written = await exportRequests(stores, actor, query);
      if (!written.ok) return written;
      void reply.header('content-disposition', 'attachment; filename="requests.csv"');
      // The body is streamed; the response schema describes it as a string.
      return successResult(Readable.from(written.value) as unknown as string);
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/security-events',
    summary: 'List security events, newest first',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    query: securityEventQuerySchema,
    reply: securityEventPageSchema,
    handle: async ({ actor }, { query }) => {
      const listed = await listSecurityEvents(stores, actor, query);
      return listed.ok ? successResult({ ...listed.value, items: [...listed.value.items] }) : listed;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/security/sessions',
    summary: 'List the active sessions of all users',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    reply: activeSessionsSchema,
    handle: async ({ actor }) => {
      const listed = await listOpenSessions(stores, actor);
      if (!listed.ok) return listed;
      return successResult({ items: listed.value.map((session) => ({ ...session, ...places.find(session.address) })) });
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/accounts/:handle/sessions',
    summary: 'End all sessions of an account',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: z.object({ handle: z.string().max(64) }),
    reply: revokedSessionsSchema,
    handle: async ({ actor }, { params: { handle } }) => {
      const ended = await endAccountSessions(stores, actor, handle);
      if (!ended.ok) return ended;
      for (const session of ended.value) permissions.invalidate(session);
      return successResult({ ended: ended.value.length });
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/blocks',
    summary: 'List active API blocks; they do not affect device ingest',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    reply: clientBlocksSchema,
    handle: async ({ actor }) => {
      const listed = await listClientBlocks(stores, actor);
      return listed.ok ? successResult({ items: [...listed.value] }) : listed;
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/blocks',
    summary: 'Block an address, network or country',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    body: newClientBlockSchema,
    reply: clientBlockSchema,
    status: 201,
    handle: async ({ actor }, { body }) => await blockClient(stores, actor, body),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/blocks/:id',
    summary: 'Remove a block',
    tag: TAG,
    needs: 'admin',
    scope: 'global',
    params: z.object({ id: z.uuid() }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await unblockClient(stores, actor, id),
  });
}
