import { existsSync, readdirSync, readFile } from 'node:fs';
import { join } from 'node:path';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { registerWithAccessPolicy } from '../http/route-access-policy.ts';
import type { StreetMapPolicy } from './street-map-policy.ts';

/** Built assets have content hashes in their names. */
const IMMUTABLE_CACHE = 'public, max-age=31536000, immutable';

/**
 * Directory of the map tiles. They share one route, because a route per file would dominate the API's start-up time.
 */
const TILES_DIRECTORY = 'map';

const RESIDENT_PAGE = 'resident.html';

interface Tile {
  readonly z: string;
  readonly x: string;
  readonly y: string;
}

/** First path segments of the console's pages. */
const SECTIONS = [
  'alerts',
  'compare',
  'devices',
  'gateways',
  'new-sensors',
  'drills',
  'leave',
  'plan',
  'records',
  'rules',
  'security',
  'settings',
  'sign-in',
  'statistics',
  'track-record',
];

/** Browsers request these automatically. As 404s they would get an address with many viewers blocked for scanning. */
const IMPLICIT_ICONS = ['/favicon.ico', '/apple-touch-icon.png', '/apple-touch-icon-precomposed.png'];

/**
 * Serves the console, a single-page application. Returns false if it is not built.
 * @param mayBeEmbedded whether other sites may show `/embed` in a frame
 */
export async function serveConsole(
  server: FastifyInstance,
  folder: string,
  mayBeEmbedded: () => boolean,
  streetMap?: StreetMapPolicy,
): Promise<boolean> {
  if (!existsSync(join(folder, 'index.html'))) return false;
  await registerWithAccessPolicy(
    server,
    'public',
    async (scope) => await addConsoleRoutes(scope, folder, mayBeEmbedded, streetMap),
  );
  serveNotFoundPage(server, folder);
  return true;
}

/** A browser that opens an unknown URL gets the console's "Page not found" instead of JSON. The status stays 404. */
function serveNotFoundPage(server: FastifyInstance, folder: string): void {
  server.addHook('onSend', (request, reply, payload, done) => {
    const isPage = request.method === 'GET' && request.headers.accept?.startsWith('text/html') === true;
    if (!request.is404 || reply.statusCode !== 404 || !isPage || request.url.startsWith('/v1/'))
      return done(null, payload);
    readFile(join(folder, 'index.html'), 'utf8', (error, html) => {
      if (error === null) void reply.type('text/html; charset=utf-8').removeHeader('content-length');
      done(null, error === null ? html : payload);
    });
  });
}

async function addConsoleRoutes(
  server: FastifyInstance,
  folder: string,
  mayBeEmbedded: () => boolean,
  streetMap: StreetMapPolicy | undefined,
): Promise<void> {
  await server.register(fastifyStatic, {
    root: folder,
    preCompressed: true,
    wildcard: false,
    globIgnore: ['**/*.gz', `${TILES_DIRECTORY}/**`],
    index: false,
    cacheControl: false,
    setHeaders: (reply, path) => {
      void reply.header('cache-control', path.includes('/assets/') ? IMMUTABLE_CACHE : 'no-cache');
    },
  });
  const page = { schema: { hide: true } };
  const tiles = new Set(
    existsSync(join(folder, TILES_DIRECTORY))
      ? readdirSync(join(folder, TILES_DIRECTORY), { recursive: true, encoding: 'utf8' })
      : [],
  );
  server.get<{ Params: Tile }>(`/${TILES_DIRECTORY}/:z/:x/:y.pbf`, page, async ({ params: { z, x, y } }, reply) => {
    const tile = join(z, x, `${y}.pbf`);
    return await (tiles.has(tile) ? reply.sendFile(join(TILES_DIRECTORY, tile)) : reply.callNotFound());
  });
  for (const path of IMPLICIT_ICONS) server.get(path, page, async (_request, reply) => await reply.status(204).send());
  for (const path of ['/manual', '/manual/']) {
    server.get(path, page, async (_request, reply) => await reply.redirect('/manual/index.html'));
  }
  const paths = SECTIONS.flatMap((section) => [`/${section}`, `/${section}/*`]);
  for (const path of ['/', ...paths]) {
    server.get(path, page, async (_request, reply) => {
      await streetMap?.apply(reply);
      return await reply.header('cache-control', 'no-cache').sendFile('index.html');
    });
  }
  for (const path of ['/public', '/public/*']) {
    server.get(path, page, async (_request, reply) => {
      const features = String(reply.getHeader('permissions-policy')).replace('geolocation=()', 'geolocation=(self)');
      return await reply
        .headers({ 'cache-control': 'no-cache', 'permissions-policy': features })
        .sendFile(RESIDENT_PAGE);
    });
  }
  server.get('/embed', page, async (_request, reply) => {
    if (!mayBeEmbedded()) return await reply.header('cache-control', 'no-cache').sendFile(RESIDENT_PAGE);
    // Framing is safe here: the page is read-only and unauthenticated.
    const policy = String(reply.getHeader('content-security-policy')).replace(
      /frame-ancestors [^;]*/,
      'frame-ancestors *',
    );
    reply.removeHeader('x-frame-options');
    return await reply
      .headers({ 'cache-control': 'no-cache', 'content-security-policy': policy })
      .sendFile(RESIDENT_PAGE);
  });
}
