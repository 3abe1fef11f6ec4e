import { readTestFileTimings } from './file-timing.ts';

const POLL_MS = 1000;
const STEPS = 10;
const MAX_SILENCE_MS = 30_000;

/** Prints a line for each tenth of the files or half minute, and names failed tests as soon as their file ends. */
export function showProgress(folder: string, files: number): Disposable {
  const startedMs = performance.now();
  const stepOf = (count: number): number => Math.floor((count * STEPS) / files);
  let [seen, shownMs] = [0, startedMs];
  const update = (): void => {
    const ended = readTestFileTimings(folder);
    for (const { file, failed } of ended.slice(seen))
      for (const name of failed) console.log(`Failed: ${file}: ${name}`);
    const isDue = stepOf(ended.length) > stepOf(seen) || performance.now() - shownMs > MAX_SILENCE_MS;
    seen = ended.length;
    if (!isDue || seen === files) return;
    shownMs = performance.now();
    console.log(`${seen} of ${files} files in ${Math.round((shownMs - startedMs) / 1000)} s`);
  };
  console.log(`Running ${files} test ${files === 1 ? 'file' : 'files'}...`);
  const timer = setInterval(update, POLL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
