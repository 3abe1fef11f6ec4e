import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** TypeScript sources, declarations and source maps, which Node never loads from node_modules. */
const UNUSED_FILES = /\.(?:[cm]?ts|map)$/;
/** Files to retain from uWebSockets.js, in addition to one native binary. */
const UWS_FILES = ['ESM_wrapper.mjs', 'LICENSE', 'package.json', 'uws.js'];

/** Allowlists of the files used from large packages. */
const USED_FILES = {
  '@fontsource/inter/files': /^inter-latin(-ext)?-[56]00-normal\.woff2$/,
  '@resvg/resvg-wasm': /^(index\.mjs|index_bg\.wasm|package\.json)$/,
  'world-atlas': /^(land-50m\.json|LICENSE|package\.json)$/,
};

function listFiles(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** uWebSockets.js ships a 2 to 10 MB binary per platform and Node version; retain only the current one. */
function pruneUws(folder) {
  const { platform, arch, versions } = process;
  const binary = `uws_${platform}_${arch}_${versions.modules}.node`;
  for (const name of readdirSync(folder)) {
    if (name !== binary && !UWS_FILES.includes(name)) rmSync(join(folder, name), { recursive: true });
  }
}

/** Only `npm start` uses the embedded database, and TypeScript is an optional peer dependency. */
const DEV_ONLY_PACKAGES = ['@electric-sql', 'typescript'];

/** Deletes the files in node_modules that this Node version and platform never load. */
export function pruneModules(modules) {
  pruneUws(join(modules, 'uWebSockets.js'));
  for (const name of DEV_ONLY_PACKAGES) rmSync(join(modules, name), { recursive: true, force: true });
  for (const [folder, isRead] of Object.entries(USED_FILES)) {
    for (const name of readdirSync(join(modules, folder))) if (!isRead.test(name)) rmSync(join(modules, folder, name));
  }
  rmSync(join(modules, '.bin'), { recursive: true, force: true });
  rmSync(join(modules, '.package-lock.json'), { force: true });
  for (const file of listFiles(modules)) if (UNUSED_FILES.test(file)) rmSync(file);
}
