import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { RELEASES, type Release } from '../../../testbed/releases/releases.ts';

/** The release that is being recorded: see tests/fixtures/README.md. */
const RECORDING = RELEASES.find((release) => release === process.env['TELLTALE_TEST_RECORD']);

export function fixturePath(release: Release, name: string): string {
  return resolve('tests/fixtures', release, name);
}

/** Reads JSON that was recorded from a release. */
export function loadFixture(release: Release, name: string): unknown {
  const bytes = readFileSync(fixturePath(release, name));
  return JSON.parse((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString());
}

/** The recorded releases from `first` on, oldest first. */
export function releasesSince(first: Release): readonly Release[] {
  return RELEASES.slice(RELEASES.indexOf(first)).filter((release) => release !== RECORDING);
}

/** Does nothing unless a release is being recorded. Never replaces a recording. */
export function recordFixture(name: string, create: () => unknown): void {
  if (RECORDING === undefined) return;
  writeFileSync(fixturePath(RECORDING, name), gzipSync(JSON.stringify(create())), { flag: 'wx' });
}
