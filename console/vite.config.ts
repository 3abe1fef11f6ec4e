import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { compressedFiles } from './build/compressed-files.ts';
import { installedApp } from './build/installed-app.ts';
import { manualPages } from './build/manual-pages.ts';
import { worldFiles } from './build/world-files.ts';

const OUTPUT = fileURLToPath(new URL('../dist/site', import.meta.url));

export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  // What the platform serves: one origin, and nothing from elsewhere.
  base: '/',
  publicDir: false,
  build: {
    outDir: OUTPUT,
    // It lies outside the root.
    emptyOutDir: true,
    target: 'es2023',
    // Its policy lets no data: address through.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    chunkSizeWarningLimit: 1200,
    reportCompressedSize: false,
    rolldownOptions: {
      // Whoever starts the platform need not know what a plugin takes.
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
  plugins: [installedApp(), manualPages(), worldFiles(), compressedFiles()],
});
