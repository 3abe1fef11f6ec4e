import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ASSETS = 'dist/site/assets';
const STATIC_IMPORT = /(?:from|import)\s*["']\.\/([\w.-]+)["']/g;
/** Southern Mexico. */
const TILES = ['/map/4/3/6.pbf', '/map/4/3/7.pbf', '/map/4/4/6.pbf', '/map/4/4/7.pbf'];

/** The paths that a browser with an empty cache requests for a page. */
export function listPageFiles(page: 'public' | 'embed'): readonly string[] {
  const entry =
    page === 'public'
      ? /^(index|flag|chevron|public|map-view|maplibre-gl-worker)-/
      : /^(index|flag|embed-page)-|^public-.*css$/;
  const files = new Set(readdirSync(ASSETS).filter((name) => entry.test(name) && !name.endsWith('.gz')));
  for (const file of files) {
    for (const [, imported = ''] of readFileSync(join(ASSETS, file), 'utf8').matchAll(STATIC_IMPORT))
      files.add(imported);
  }
  const extras = page === 'public' ? ['/app.webmanifest', '/favicon.ico', ...TILES] : [];
  return [`/${page}`, '/load-failure.js', ...[...files].map((file) => `/assets/${file}`), ...extras];
}
