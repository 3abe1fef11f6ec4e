import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { registerWithAccess } from '../http/access.ts';

/** Names of built files change with what is in them. */
const FOR_EVER = 'public, max-age=31536000, immutable';

/** Of its tiles: a route for each, and for what is compressed, would be most of the time that the API takes to start. */
const MAP = 'map';

interface Tile {
  readonly z: string;
  readonly x: string;
  readonly y: string;
}

/** What addresses of its pages begin with. */
const SECTIONS = [
  'alerts',
  'devices',
  'drills',
  'leave',
  'public',
  'rules',
  'security',
  'settings',
  'sign-in',
  'statistics',
];

/** Browsers request these unasked. As 404s they would get an address with many viewers blocked for scanning. */
const IMPLICIT_ICONS = ['/favicon.ico', '/apple-touch-icon.png', '/apple-touch-icon-precomposed.png'];

/**
 * The console, at every address that is no other route. Its pages are one document, which finds the right one by itself.
 *
 * @param mayBeEmbedded whether pages of others may show `/embed` in a frame
 */
export async function serveConsole(server: FastifyInstance, folder: string, mayBeEmbedded: boolean): Promise<boolean> {
  if (!existsSync(join(folder, 'index.html'))) return false;
  await registerWithAccess(server, 'public', async (scope) => await addConsoleRoutes(scope, folder, mayBeEmbedded));
  return true;
}

async function addConsoleRoutes(server: FastifyInstance, folder: string, mayBeEmbedded: boolean): Promise<void> {
  await server.register(fastifyStatic, {
    root: folder,
    preCompressed: true,
    wildcard: false,
    globIgnore: ['**/*.gz', `${MAP}/**`],
    index: false,
    cacheControl: false,
    setHeaders: (reply, path) => {
      void reply.header('cache-control', path.includes('/assets/') ? FOR_EVER : 'no-cache');
    },
  });
  const page = { schema: { hide: true } };
  const tiles = new Set(
    existsSync(join(folder, MAP)) ? readdirSync(join(folder, MAP), { recursive: true, encoding: 'utf8' }) : [],
  );
  server.get<{ Params: Tile }>(`/${MAP}/:z/:x/:y.pbf`, page, async ({ params: { z, x, y } }, reply) => {
    const tile = join(z, x, `${y}.pbf`);
    return await (tiles.has(tile) ? reply.sendFile(join(MAP, tile)) : reply.callNotFound());
  });
  for (const path of IMPLICIT_ICONS) server.get(path, page, async (_request, reply) => await reply.status(204).send());
  const paths = SECTIONS.flatMap((section) => [`/${section}`, `/${section}/*`]);
  for (const path of ['/', ...paths]) {
    server.get(
      path,
      page,
      async (_request, reply) => await reply.header('cache-control', 'no-cache').sendFile('index.html'),
    );
  }
  server.get('/embed', page, async (_request, reply) => {
    if (!mayBeEmbedded) return await reply.header('cache-control', 'no-cache').sendFile('index.html');
    // It changes nothing, and knows nobody.
    const policy = String(reply.getHeader('content-security-policy')).replace(
      /frame-ancestors [^;]*/,
      'frame-ancestors *',
    );
    reply.removeHeader('x-frame-options');
    return await reply
      .headers({ 'cache-control': 'no-cache', 'content-security-policy': policy })
      .sendFile('index.html');
  });
}
