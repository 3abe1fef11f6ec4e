import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import { build, type InlineConfig, type Plugin, type Rolldown } from 'vite';

const ROOT = fileURLToPath(new URL('../resident/', import.meta.url));
const NAMES = { en: ['Earthquake warning', 'Earthquakes'], es: ['Aviso de sismos', 'Sismos'] };
/** Android needs 192 and 512 pixels, and iOS 180. */
const ICON_SIZES = [180, 192, 512];

async function bundle(input: string, entryFileNames: string, define: InlineConfig['define'] = {}) {
  const { output } = (await build({
    configFile: false,
    root: ROOT,
    base: '/',
    publicDir: false,
    logLevel: 'warn',
    define,
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      reportCompressedSize: false,
      rolldownOptions: {
        checks: { bundlerTimings: false },
        input: { resident: ROOT + input },
        output: { entryFileNames },
      },
    },
  })) as Rolldown.RolldownOutput;
  return output.map((file) => ({
    fileName: file.fileName === 'index.html' ? 'resident.html' : file.fileName,
    source: file.type === 'chunk' ? file.code : file.source,
  }));
}

async function drawIcons() {
  await initWasm(await readFile(createRequire(import.meta.url).resolve('@resvg/resvg-wasm/index_bg.wasm')));
  const svg = await readFile(`${ROOT}icon.svg`, 'utf8');
  return ICON_SIZES.map((size) => ({
    fileName: `resident-${size}.png`,
    source: new Resvg(svg, { fitTo: { mode: 'width', value: size } }).render().asPng(),
  }));
}

const MANIFESTS = Object.entries(NAMES).map(([lang, [name, shortName]]) => ({
  fileName: `resident-${lang}.webmanifest`,
  source: JSON.stringify({
    id: '/public',
    start_url: '/public',
    scope: '/public',
    display: 'standalone',
    lang,
    name,
    short_name: shortName,
    background_color: '#ffffff',
    theme_color: '#ffffff',
    icons: ['any', 'maskable'].flatMap((purpose) =>
      ICON_SIZES.map((size) => ({
        src: `/resident-${size}.png`,
        type: 'image/png',
        sizes: `${size}x${size}`,
        purpose,
      })),
    ),
  }),
}));

/**
 * Emits the resident's app. The page and its service worker are builds of their own, so that the page shares no chunk
 * with the console, and the worker is one classic script.
 */
export function residentAppPlugin(): Plugin {
  return {
    name: 'resident-app',
    async generateBundle() {
      const page = await bundle('index.html', 'assets/[name]-[hash].js');
      const version = page.reduce((hash, { source }) => hash.update(source), createHash('sha256')).digest('hex');
      // The map is left out: it needs tiles too.
      const files = page.map(({ fileName }) => `/${fileName}`).filter((path) => path.startsWith('/assets/resident-'));
      const worker = await bundle('worker.ts', 'resident-worker.js', { OFFLINE: JSON.stringify({ version, files }) });
      for (const file of [...page, ...worker, ...MANIFESTS, ...(await drawIcons())])
        this.emitFile({ type: 'asset', ...file });
    },
  };
}
