import { readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { BUNDLES } from './sources.mjs';

/** Frequently started programs that are bundled in addition to the services. */
const PROGRAMS = [
  'cli/main.js',
  'firmware-sim/main.js',
  'runtime/services/shared-main.js',
  'scripts/admin.js',
  'scripts/backtest.js',
  'scripts/broker-logins.js',
  'scripts/migrate.js',
  'scripts/sim.js',
  'scripts/start.js',
  'services/gateway/main.js',
];
/** Worker thread entry points, keyed by the module that resolves them relative to itself. */
const THREADS = {
  'services/ingest/verify/verify-pool.js': 'verify-thread.js',
  'services/notifier/map/map-renderer.js': 'map-thread.js',
  'services/notifier/residents/resident-push.js': 'push-thread.js',
  'services/worker/association-thread/association-runner.js': 'association-thread-main.js',
  'services/worker/persist/storage-thread.js': 'storage-thread-main.js',
};
/** Packages that cannot be bundled, because they load native code, threads or assets from their own folder, or are rarely needed. */
const EXTERNAL_PACKAGES = ['uWebSockets.js', 'piscina', '@node-rs/argon2', '@fastify/swagger-ui', '@aws-sdk/client-s3'];
/** Optional peer dependencies that are not installed. */
const OPTIONAL_PEERS = ['pg-native', 'bufferutil', 'utf-8-validate'];
/** Empty source map for dependencies, which keeps the map that Node parses at startup down to our own sources. */
const EMPTY_SOURCE_MAP =
  '\n//# sourceMappingURL=data:application/json;base64,eyJ2ZXJzaW9uIjozLCJzb3VyY2VzIjpbIiJdLCJtYXBwaW5ncyI6IkEifQ==';
const BANNER = [
  `import { createRequire as requireFrom } from 'node:module';`,
  `import { fileURLToPath as pathOfUrl } from 'node:url';`,
  'const require = requireFrom(import.meta.url);',
  `const compiledTree = import.meta.url.slice(0, import.meta.url.lastIndexOf('/${BUNDLES}/') + 1);`,
].join(' ');

/**
 * V8 keeps a bundle's source in memory, with two bytes a character if any is beyond ASCII. esbuild escapes those in
 * strings, but not in regular expressions. Raw templates would change their value.
 */
function escapeWideCharacters(source) {
  if (source.includes('.raw`')) return source;
  return source.replace(/(?<!\\)[\u00a1-\ud7ff]/g, (wide) => `\\u${wide.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Rewrites `import.meta` so that bundled modules still find their Lua scripts and assets in the compiled tree. */
const preserveImportMeta = (dist) => ({
  name: 'preserve-import-meta',
  setup: (builder) => {
    builder.onLoad({ filter: /\.[cm]?js$/ }, async ({ path }) => {
      const contents = escapeWideCharacters(await readFile(path, 'utf8'));
      const name = relative(dist, path);
      if (name.startsWith('..')) return { contents: contents + EMPTY_SOURCE_MAP };
      const url = `(compiledTree + ${JSON.stringify(name in THREADS ? join(BUNDLES, name) : name)})`;
      return {
        contents: contents.replaceAll('import.meta.url', url).replaceAll('import.meta.filename', `pathOfUrl(${url})`),
      };
    });
  },
});

/** Drops Zod's fifty non-English locales, which would be a fifth of each bundle. */
const englishLocaleOnly = {
  name: 'english-locale-only',
  setup: (builder) => {
    builder.onLoad({ filter: /\/zod\/v4\/locales\/index\.js$/ }, () => ({
      contents: `export { default as en } from './en.js';${EMPTY_SOURCE_MAP}`,
    }));
  },
};

/** Bundles each program into one file under dist/, which halves its startup CPU time. */
export async function bundle(dist) {
  const { SERVICES } = await import(pathToFileURL(join(dist, 'contracts/services.js')).href);
  const services = Object.values(SERVICES).map(({ program }) => program);
  const threads = Object.entries(THREADS).map(([owner, thread]) => join(dirname(owner), thread));
  await build({
    entryPoints: [...services, ...threads, ...PROGRAMS].map((program) => join(dist, program)),
    outbase: dist,
    outdir: join(dist, BUNDLES),
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    sourcemap: true,
    sourcesContent: false,
    minifyWhitespace: true,
    banner: { js: BANNER },
    plugins: [englishLocaleOnly, preserveImportMeta(dist)],
    external: [...EXTERNAL_PACKAGES, ...OPTIONAL_PEERS],
    logLevel: 'warning',
  });
}
