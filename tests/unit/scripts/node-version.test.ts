import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { minVersion, satisfies } from 'semver';
import { z } from 'zod';
import { explainUnsupportedNode } from '../../../scripts/bootstrap/node-version.mjs';

test('Node 26 and newer may run', () => {
  for (const version of ['26.0.0', '26.15.1', '27.1.0']) {
    assert.equal(explainUnsupportedNode(version), undefined, version);
  }
});

test('an older Node is told what to install, in one line', () => {
  for (const version of ['20.20.2', '25.9.0']) {
    const advice = explainUnsupportedNode(version) ?? '';
    assert.match(advice, /Node 26 or newer/);
    assert.doesNotMatch(advice, /\n/);
  }
});

const lockSchema = z.object({
  packages: z.record(
    z.string(),
    // npm ignores the legacy array form of `engines`.
    z.object({ dev: z.boolean().optional(), engines: z.object({ node: z.string() }).catch({ node: '*' }) }),
  ),
});

test('every runtime dependency supports the oldest Node version that Telltale supports', () => {
  const { packages } = lockSchema.parse(JSON.parse(readFileSync('package-lock.json', 'utf8')));
  const oldest = minVersion(packages['']?.engines.node ?? '')?.version ?? '';
  assert.equal(explainUnsupportedNode(oldest), undefined);
  const unsupported = Object.entries(packages)
    .filter(([, { dev, engines }]) => dev !== true && !satisfies(oldest, engines.node))
    .map(([path]) => path);
  assert.deepEqual(unsupported, []);
});
