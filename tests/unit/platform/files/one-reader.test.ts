import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const READS_FILES = /\b(readFile|readFileSync|createReadStream)\b/;

/** What reads files by itself: they are written by programs, and not by people. */
const BY_THEMSELVES = [
  'cli/fleet/rollouts/sign-firmware.ts', // a binary image
  'cli/system/backup/secrets.ts', // copied byte for byte
  'cli/system/doctor/files-check.ts', // whether a file can be read at all
  'cli/system/installation/prepare-installation.ts', // the volume's generated password, and what it has written itself
  'cli/system/installation/secret-files.ts', // what it has written itself
  'control/alerting/places/gazetteer.ts', // comes with the build
  'firmware-sim/fleet/fleet.ts',
  'firmware-sim/fleet/place-replay-fleet.ts', // with the same decoder
  'firmware-sim/replay/recording.ts', // with the same decoder, in pieces
  'platform/config/run-file.ts',
  'platform/files/lock-folder.ts',
  'platform/files/read-text-file.ts',
  'platform/geoip/geoip-lookup.ts', // of a format of its own
  'platform/http/load-binding.ts', // a package's manifest
  'platform/http/portable/app.ts', // as TLS reads them
  'platform/http/service-certificate.ts', // as TLS reads them
  'platform/http/tls-files.ts', // TLS itself reads them
  'platform/postgres/migration-files.ts', // come with the build
  'platform/redis/process-report.ts', // the kernel's boot id
  'platform/redis/script.ts',
  'services/api/console/console-files.ts', // comes with the build
  'services/broker-logins/signal-broker.ts', // a process id
  'services/broker-logins/write-logins.ts', // what it has written itself
  'services/gateway/data-directory.ts', // what it has written itself
  'services/gateway/queue/disk-queue.ts', // what it has written itself
  'services/notifier/map/fonts.ts',
  'services/notifier/map/land.ts',
  'services/notifier/map/paint.ts', // the rasterizer's WebAssembly
];

test('files that people hand over are read by platform/files, which knows their encodings', () => {
  const found = ['cli', 'control', 'platform', 'services', 'firmware-sim'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((name) => `${folder}/${name}`)
      .filter((path) => path.endsWith('.ts') && READS_FILES.test(readFileSync(path, 'utf8'))),
  );
  assert.deepEqual(found.sort(), BY_THEMSELVES, 'read it by readTextFile or readJsonFile, or say here why not');
});
