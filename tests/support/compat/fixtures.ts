import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';

export function fixturePath(release: string, name: string): string {
  return resolve('tests/fixtures', release, name);
}

/** Reads JSON that was recorded from a release. */
export function loadFixture(release: string, name: string): unknown {
  const bytes = readFileSync(fixturePath(release, name));
  return JSON.parse((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString());
}
