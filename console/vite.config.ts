import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { precompressPlugin } from './build/compressed-files.ts';
import { downloadsPlugin } from './build/downloads.ts';
import { webManifestPlugin } from './build/web-manifest.ts';
import { manualPlugin } from './build/manual-pages.ts';
import { residentAppPlugin } from './build/resident-app.ts';
import { worldTilesPlugin } from './build/world-tiles.ts';

const OUTPUT = fileURLToPath(new URL('../dist/site', import.meta.url));

export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  // The API serves the console at the root of its own origin.
  base: '/',
  publicDir: false,
  build: {
    outDir: OUTPUT,
    // Must be explicit because the output directory is outside the Vite root.
    emptyOutDir: true,
    target: 'es2023',
    // Never inline assets: the Content Security Policy blocks `data:` URLs.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    chunkSizeWarningLimit: 1200,
    reportCompressedSize: false,
    rolldownOptions: {
      // Suppress plugin timing warnings, which would appear in the output of `npm start`.
      checks: { bundlerTimings: false },
      input: ['index.html', 'push-worker.ts', 'load-failure.ts'].map((name) =>
        fileURLToPath(new URL(name, import.meta.url)),
      ),
      output: {
        entryFileNames: ({ name }) =>
          ['push-worker', 'load-failure'].includes(name) ? '[name].js' : 'assets/[name]-[hash].js',
      },
    },
  },
  plugins: [
    webManifestPlugin(),
    residentAppPlugin(),
    manualPlugin(),
    downloadsPlugin(),
    worldTilesPlugin(),
    precompressPlugin(),
  ],
});
