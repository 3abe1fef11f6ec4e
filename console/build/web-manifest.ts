import { readFileSync } from 'node:fs';
import type { Plugin } from 'vite';

const MANIFEST = {
  name: 'Telltale',
  short_name: 'Telltale',
  start_url: '/',
  display: 'standalone',
  background_color: '#f4f5f7',
  theme_color: '#ffffff',
  icons: [{ src: '/icon.svg', type: 'image/svg+xml', sizes: 'any' }],
};

/**
 * Emits the web app manifest and icon under stable names, so that phones can install the console and receive push
 * notifications.
 */
export function webManifestPlugin(): Plugin {
  return {
    name: 'installed-app',
    generateBundle() {
      const icon = readFileSync(new URL('../app/flag.svg', import.meta.url));
      this.emitFile({ type: 'asset', fileName: 'icon.svg', source: icon });
      this.emitFile({ type: 'asset', fileName: 'app.webmanifest', source: JSON.stringify(MANIFEST) });
    },
  };
}
