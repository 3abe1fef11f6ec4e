const NOTICE_INTERVAL_MS = 30_000;

/** Prints what a slow start is waiting for, until `work` settles. */
export async function sayWhileWaiting<T>(
  work: Promise<T>,
  describe: () => string,
  print: (line: string) => void,
): Promise<T> {
  const notice = setInterval(() => print(`Still waiting for ${describe()}.`), NOTICE_INTERVAL_MS);
  return await work.finally(() => clearInterval(notice));
}
