import { createRequire } from 'node:module';

const load = createRequire(import.meta.url);

/** The package refers to itself by name, which resolves from the sources, dist/, a bundle and the image alike. */
export const { version: VERSION } = load('telltale/package.json') as { readonly version: string };
