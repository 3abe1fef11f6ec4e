import { Readable } from 'node:stream';
import { securityApi } from '../../../../contracts/api/endpoints/security.ts';
import { loadTokenNames } from '../../../../control/identity/tokens/token-names.ts';
import { loadAuditIntegrity } from '../../../../control/security/audit/verify-audit.ts';
import { blockClient, listClientBlocks, unblockClient } from '../../../../control/security/traffic/block-client.ts';
import { listSecurityEvents } from '../../../../control/security/traffic/list-events.ts';
import { exportRequests, listRequests } from '../../../../control/security/traffic/list-requests.ts';
import { loadSecuritySummary } from '../../../../control/security/traffic/load-security-summary.ts';
import { endAccountSessions, listOpenSessions } from '../../../../control/security/traffic/open-sessions.ts';
import type { Stores } from '../../../../control/stores.ts';
import type { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { mapOutcome } from '../../http/outcomes.ts';

interface TrafficRouteOptions {
  readonly places: GeoIpLookup;
  readonly permissions: PermissionsCache;
}

export function addTrafficRoutes(
  operations: OperationRouter,
  stores: Stores,
  { places, permissions }: TrafficRouteOptions,
): void {
  operations.bind(securityApi, {
    getSummary: ({ actor }) =>
      mapOutcome(loadSecuritySummary(stores, actor), async (summary) => ({
        ...summary,
        knows_countries: places.isLoaded,
        audit: await loadAuditIntegrity(stores.redis),
      })),
    listRequests: ({ actor, query }) =>
      mapOutcome(listRequests(stores, actor, query), async ({ items, next }) => {
        const names = await loadTokenNames(
          stores.database,
          items.map(({ who }) => who),
        );
        return { next, items: items.map((item) => ({ ...item, token_name: names.get(item.who) })) };
      }),
    exportRequests: ({ actor, query, reply }) =>
      mapOutcome(exportRequests(stores, actor, query), (lines) => {
        void reply.header('content-disposition', 'attachment; filename="requests.csv"');
        // The body is streamed; the response schema describes it as a string.
        return Readable.from(lines) as unknown as string;
      }),
    listEvents: ({ actor, query }) => listSecurityEvents(stores, actor, query),
    listSessions: ({ actor }) =>
      mapOutcome(listOpenSessions(stores, actor), (sessions) => ({
        items: sessions.map((session) => ({ ...session, ...places.find(session.address) })),
      })),
    endSessions: ({ actor, params }) =>
      mapOutcome(endAccountSessions(stores, actor, params.handle), (ended) => {
        for (const session of ended) permissions.invalidate(session);
        return { ended: ended.length };
      }),
    listBlocks: ({ actor }) => mapOutcome(listClientBlocks(stores, actor), (items) => ({ items })),
    block: ({ actor, body }) => blockClient(stores, actor, body),
    unblock: ({ actor, params }) => unblockClient(stores, actor, params.id),
  });
}
