import { readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { BUNDLES } from './sources.mjs';

/** What people and tests start over and over, beside the services. */
const PROGRAMS = [
  'cli/main.js',
  'firmware-sim/main.js',
  'scripts/admin.js',
  'scripts/backtest.js',
  'scripts/broker-logins.js',
  'scripts/migrate.js',
  'scripts/sim.js',
  'scripts/start.js',
];
/** By who starts them, who looks for them beside itself. */
const THREADS = {
  'services/ingest/verify/verify-pool.js': 'verify-thread.js',
  'services/notifier/map/map-renderer.js': 'map-thread.js',
  'services/worker/persist/storing.js': 'storing-thread.js',
};
/** Their native code, their threads or their files lie beside them. */
const LOADED_FROM_THEIR_PLACE = ['uWebSockets.js', 'piscina', '@node-rs/argon2', '@fastify/swagger-ui'];
/** Packages that others use where they are installed: they are not. */
const NOT_INSTALLED = ['pg-native', 'bufferutil', 'utf-8-validate'];
/** A map that says nothing: what is left is that of our own sources, which Node reads at every start. */
const NO_MAP =
  '\n//# sourceMappingURL=data:application/json;base64,eyJ2ZXJzaW9uIjozLCJzb3VyY2VzIjpbIiJdLCJtYXBwaW5ncyI6IkEifQ==';
/**
 * Node 20 has no `navigator`, by which packages know where they run: pg makes a Response instead, for which Node loads all that
 * belongs to fetch.
 */
const BANNER = [
  `import { createRequire as requireFrom } from 'node:module';`,
  `import { fileURLToPath as pathOfUrl } from 'node:url';`,
  'const require = requireFrom(import.meta.url);',
  `const compiledTree = import.meta.url.slice(0, import.meta.url.lastIndexOf('/${BUNDLES}/') + 1);`,
  'globalThis.navigator ??= { userAgent: `Node.js/${process.versions.node}` };',
].join(' ');

/** Each source goes on to find its scripts and files where it was compiled to. */
const inItsPlace = (dist) => ({
  name: 'in-its-place',
  setup: (builder) => {
    builder.onLoad({ filter: /\.[cm]?js$/ }, async ({ path }) => {
      const contents = await readFile(path, 'utf8');
      const name = relative(dist, path);
      if (name.startsWith('..')) return { contents: contents + NO_MAP };
      const url = `(compiledTree + ${JSON.stringify(name in THREADS ? join(BUNDLES, name) : name)})`;
      return {
        contents: contents.replaceAll('import.meta.url', url).replaceAll('import.meta.filename', `pathOfUrl(${url})`),
      };
    });
  },
});

/** Zod brings its messages in fifty languages, a fifth of each program, which Node would read at every start. */
const inEnglish = {
  name: 'in-english',
  setup: (builder) => {
    builder.onLoad({ filter: /\/zod\/v4\/locales\/index\.js$/ }, () => ({
      contents: `export { default as en } from './en.js';${NO_MAP}`,
    }));
  },
};

/** Makes one file of each program, which starts in half the processor time, in a folder of the compiled tree. */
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
    target: 'node20',
    sourcemap: true,
    sourcesContent: false,
    minifyWhitespace: true,
    banner: { js: BANNER },
    plugins: [inEnglish, inItsPlace(dist)],
    external: [...LOADED_FROM_THEIR_PLACE, ...NOT_INSTALLED],
    logLevel: 'warning',
  });
}
