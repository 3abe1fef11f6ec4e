import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const FILES = ['latin-500', 'latin-600', 'latin-ext-500', 'latin-ext-600'];

/** Loads the bundled Inter fonts (SIL Open Font License) for the SVG renderer, as servers may have no fonts. */
export function loadFonts(): readonly Buffer[] {
  const require = createRequire(import.meta.url);
  return FILES.map((file) => readFileSync(require.resolve(`@fontsource/inter/files/inter-${file}-normal.woff2`)));
}
