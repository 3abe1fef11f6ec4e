import { readFileSync, writeFileSync } from 'node:fs';
import { generateFirstAlertPage } from './first-alert.ts';
import { runMain } from '../../runtime/process/failure.ts';

/** Regenerates docs/first-alert.md; a test fails if it is out of date. */
await runMain(async () => {
  writeFileSync('docs/first-alert.md', await generateFirstAlertPage(readFileSync('README.md', 'utf8')));
  return 0;
});
