import { publicPageApi } from '../../../../contracts/api/endpoints/public-page.ts';
import type { PublicAlert } from '../../../../contracts/api/public.ts';
import { RECHECK_HEADER } from '../../../../contracts/residents/recheck.ts';
import { findNearestPlace, searchPlaces } from '../../../../control/alerting/places/search-places.ts';
import type { ChannelStores } from '../../../../control/notifications/channels/stored-channel.ts';
import { findStoredEarthquake } from '../../../../control/notifications/subscribers/public-history.ts';
import { readPublicNamedPlaces } from '../../../../control/notifications/subscribers/public-page.ts';
import {
  confirmSubscription,
  requestEmailSubscription,
} from '../../../../control/notifications/subscribers/subscriptions.ts';
import { errorOutcome } from '../../../../control/outcome.ts';
import type { Stores } from '../../../../control/stores.ts';
import { successResult } from '../../../../core/result.ts';
import type { OperationRouter } from '../../http/operation.ts';
import type { PublicPageCache } from './page-cache.ts';
import type { PublicPageSwitch } from './page-switch.ts';
import { PublicLookups, unavailable } from './public-lookups.ts';

const ACCEPTS_GZIP = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i;

/** Email subscribers get real earthquakes, which are private in demo mode. */
const notInDemo = () => errorOutcome('not-found', 'this page shows only the demo, which sends no email');

export function addPublicPageRoutes(
  operations: OperationRouter,
  stores: ChannelStores & Stores,
  { publicPage: cache, pageSwitch }: { readonly publicPage: PublicPageCache; readonly pageSwitch: PublicPageSwitch },
): void {
  const archive = new PublicLookups<PublicAlert>();
  operations.bind(publicPageApi, {
    get: async ({ request, reply }) => {
      const cached = await cache.read();
      if (cached === undefined) return unavailable('the current earthquake status');
      const isGzip = ACCEPTS_GZIP.test(request.headers['accept-encoding'] ?? '');
      const recheckMs = Math.max(1, Math.ceil(cached.recheckAtMs - Date.now()));
      if (Number.isFinite(recheckMs)) void reply.header(RECHECK_HEADER, recheckMs);
      void reply
        .type('application/json; charset=utf-8')
        .headers({ etag: cached.etag, 'cache-control': 'no-cache', vary: 'accept-encoding' })
        .headers(isGzip ? { 'content-encoding': 'gzip' } : {})
        // Fastify sends a Buffer from a serializer as it is, although its types allow only strings.
        .serializer(() => (isGzip ? cached.gzip : cached.json) as unknown as string);
      return successResult(cached.page);
    },
    earthquake: async ({ params: { id } }) => {
      const { alerts = [], exercises = [] } = (await cache.read())?.page ?? {};
      const recent = [...alerts, ...exercises].find((alert) => alert.id === id);
      if (recent !== undefined) return successResult(recent);
      const { mode } = pageSwitch;
      const load = () => findStoredEarthquake(stores.database, mode, id);
      return await archive.find(`${mode} ${id}`, 'no public earthquake has this id', load);
    },
    places: async ({ query: { q, lat, lon, language } }) => {
      if ((lat === undefined) !== (lon === undefined)) return errorOutcome('schema-invalid', 'give both lat and lon');
      const position = lat === undefined || lon === undefined ? undefined : { lat, lon };
      const search = { language, named: await readPublicNamedPlaces(stores.redis, pageSwitch.mode) };
      if (q !== undefined) {
        const home = (await cache.read())?.page.places[0]?.position.coordinates;
        return successResult({ items: searchPlaces(q, position ?? (home && { lon: home[0], lat: home[1] }), search) });
      }
      if (position === undefined)
        return errorOutcome('schema-invalid', 'give a name as q, or a position as lat and lon');
      const nearest = findNearestPlace(position, search);
      return successResult({ items: nearest === undefined ? [] : [nearest] });
    },
    subscribe: ({ body, address }) =>
      pageSwitch.mode === 'on' ? requestEmailSubscription(stores, body, address()) : notInDemo(),
    confirm: ({ body, address }) =>
      pageSwitch.mode === 'on' ? confirmSubscription(stores, body.token, address()) : notInDemo(),
  });
}
