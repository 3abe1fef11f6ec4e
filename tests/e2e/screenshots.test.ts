import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findRecording } from '../support/find-recording.ts';
import { startProgram } from '../support/process.ts';

/** The one in which devices agree soonest, without most of its quiet minutes. */
const RECORDING = 'openeew/2020_1_29';
const SKIPPED_S = 143;
/** The README's page and one more. */
const PAGES = ['now', 'alert'];
/** A page without its content has less. */
const LEAST_BYTES = 15_000;

test('the README shows the console as a script takes pictures of it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-pictures-'));
  try {
    const readme = join(folder, 'readme.png');
    const args = [
      '--replay',
      findRecording(RECORDING),
      '--skip',
      String(SKIPPED_S),
      '--out',
      folder,
      '--readme',
      readme,
      '--pages',
      PAGES.join(),
    ];
    await using script = await startProgram('generate/screenshots/write-screenshots.js', args, {});
    const { code } = await script.running.exited;
    assert.equal(code, 0, script.running.lastLines().join('\n'));
    const pictures = PAGES.flatMap((page) => ['light', 'dark', 'phone'].map((look) => `${page}-${look}.png`));
    for (const picture of [...pictures, 'readme.png', 'earthquake.png'])
      assert.ok(statSync(join(folder, picture)).size > LEAST_BYTES, `${picture} is empty`);
    const [, shown = ''] = /!\[[^\]]+\]\(([^)]+\.png)\)/.exec(readFileSync('README.md', 'utf8')) ?? [];
    assert.ok(existsSync(shown), `the README shows ${shown}`);
  } finally {
    await rm(folder, { recursive: true });
  }
});
