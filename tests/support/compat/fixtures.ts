import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';

/** The commit of each release, oldest first. */
export const RELEASES = ['3046215', '38b2dba'] as const;
export type Release = (typeof RELEASES)[number];

export function fixturePath(release: Release, name: string): string {
  return resolve('tests/fixtures', release, name);
}

/** Reads JSON that was recorded from a release. */
export function loadFixture(release: Release, name: string): unknown {
  const bytes = readFileSync(fixturePath(release, name));
  return JSON.parse((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString());
}
