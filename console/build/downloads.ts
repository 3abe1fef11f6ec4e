import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { zipSync } from 'fflate';
import type { Plugin } from 'vite';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** The parts of the C library that a sketch needs. The IDE compiles every source in the archive. */
const C_HEADERS = /^(client|internal|port|server)\.h$/;
const C_SOURCES =
  /^(client|clock|core|crypto|failover|http|http_signature|identity|queue|readings|registration|reply|retry|sender|senml|server|text)\.[ch]$/;

/**
 * The IDE puts `src` on the include path of the whole build, and file systems may ignore case. The C files therefore go
 * below `src/telltale`, where `client.h` and `server.h` cannot hide Arduino's `Client.h` and `Server.h`.
 */
const ARDUINO_FOLDERS = [
  { from: '', to: '', files: ['LICENSE'] },
  { from: 'clients/arduino', to: '', files: listFiles('clients/arduino', /^(?!.*(^|\/)(\.|build\/))/) },
  {
    from: 'clients/c/include/telltale',
    to: 'src/telltale/',
    files: listFiles('clients/c/include/telltale', C_HEADERS),
  },
  { from: 'clients/c/src', to: 'src/telltale/core/', files: listFiles('clients/c/src', C_SOURCES) },
];

/** A fixed date makes the archive reproducible. It has no time zone, because ZIP stores local time. */
const MODIFIED = '2026-01-01T00:00:00';

function listFiles(folder: string, pattern: RegExp): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => pattern.test(name) && statSync(join(ROOT, folder, name)).isFile())
    .sort();
}

/** The library for the Arduino IDE and PlatformIO, as a ZIP archive. */
function packArduinoLibrary(): Uint8Array {
  const entries = ARDUINO_FOLDERS.flatMap(({ from, to, files }) =>
    files.map((name) => [`Telltale/${to}${name}`, readFileSync(join(ROOT, from, name))] as const),
  );
  return zipSync(Object.fromEntries(entries), { mtime: MODIFIED });
}

/** Publishes the device libraries at `/downloads/`, so that they match the installed version. */
export function downloadsPlugin(): Plugin {
  return {
    name: 'downloads',
    generateBundle() {
      this.emitFile({ type: 'asset', fileName: 'downloads/Telltale.zip', source: packArduinoLibrary() });
      const script = readFileSync(join(ROOT, 'clients/python/telltale.py'));
      this.emitFile({ type: 'asset', fileName: 'downloads/telltale.py', source: script });
    },
  };
}
