/** Repeats `work` without a pause until the measurement has ended, and at least once. Returns the results of both. */
export function repeatDuring<Measured, Result>(measurement: Promise<Measured>, work: () => Promise<Result>) {
  const ended = new AbortController();
  const repeat = async () => {
    const results: [Result, ...Result[]] = [await work()];
    while (!ended.signal.aborted) results.push(await work());
    return results;
  };
  return Promise.all([measurement.finally(() => ended.abort()), repeat()]);
}
