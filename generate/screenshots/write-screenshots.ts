import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { openProcessGuard } from '../../runtime/process/guard.ts';
import { openConsoleBrowser } from '../../tests/support/console-browser.ts';
import { replayOnPlatform } from './replayed-platform.ts';
import { takeScreenshots } from './take-screenshots.ts';

const USAGE =
  'npm run docs:screenshots -- --replay <recording> [--skip <seconds>] [--out <folder>] [--readme <file>] [--pages <name,...>]';

/**
 * Takes console screenshots while replaying a recorded earthquake. Detectors need 20 s of quiet before it for their
 * baselines; anything earlier can be skipped.
 */
await runMain(async () => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { replay: text, skip: text, out: text, readme: text, pages: text } });
  const { replay, skip = '0', readme = 'docs/images/now.png' } = values;
  if (replay === undefined) throw new CommandFailure(USAGE);
  const folder = await mkdtemp(join(tmpdir(), 'telltale-screenshots-'));
  const out = values.out ?? join(folder, 'pictures');
  await using guard = openProcessGuard();
  try {
    await using platform = await replayOnPlatform(replay, Number(skip), folder, guard);
    const { origin } = new URL(platform.link);
    await using browser = await openConsoleBrowser(origin, 'full');
    const page = await browser.open(platform.link);
    await takeScreenshots(browser, page, out, values.pages?.split(','));
    if (browser.faults.length > 0) throw new CommandFailure(browser.faults.join('\n'));
    await mkdir(join(readme, '..'), { recursive: true });
    await copyFile(join(out, 'now-light.png'), readme);
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
