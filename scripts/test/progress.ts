import { readTestFileTimings } from './file-timing.ts';

const POLL_MS = 1000;
const STEPS = 10;

/** Prints a line for each tenth of the files, and names failed tests as soon as their file ends. */
export function showProgress(folder: string, files: number): Disposable {
  const startedMs = performance.now();
  const stepOf = (count: number): number => Math.floor((count * STEPS) / files);
  let seen = 0;
  const update = (): void => {
    const ended = readTestFileTimings(folder);
    for (const { file, failed } of ended.slice(seen))
      for (const name of failed) console.log(`Failed: ${file}: ${name}`);
    if (ended.length < files && stepOf(ended.length) > stepOf(seen))
      console.log(`${ended.length} of ${files} files in ${Math.round((performance.now() - startedMs) / 1000)} s`);
    seen = ended.length;
  };
  console.log(`Running ${files} test files...`);
  const timer = setInterval(update, POLL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
