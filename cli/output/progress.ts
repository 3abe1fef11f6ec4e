import { setImmediate as turn } from 'node:timers/promises';
import { SingleBar } from 'cli-progress';

/** Redraws are throttled because yielding to the event loop costs more than a typical work step. */
const REDRAW_INTERVAL_MS = 100;

export interface ProgressBar extends Disposable {
  /** Sets the number of completed steps, or increments it by one if omitted. */
  advance(done?: number): Promise<void>;
}

/** Shows a progress bar on stderr. Does nothing if the output is not a TTY. */
export function openProgressBar(
  label: string,
  total: number,
  output: NodeJS.WriteStream = process.stderr,
): ProgressBar {
  if (!output.isTTY) return { advance: () => Promise.resolve(), [Symbol.dispose]: () => undefined };
  const bar = new SingleBar({
    stream: output,
    format: `${label} [{bar}] {percentage}% | {value} of {total} | {duration_formatted}`,
    barsize: 24,
    clearOnComplete: true,
    emptyOnZero: true,
    hideCursor: true,
  });
  bar.start(total, 0);
  let completed = 0;
  let drawnMs = performance.now();
  let isOpen = true;
  return {
    advance: async (done = completed + 1) => {
      completed = done;
      if (performance.now() - drawnMs < REDRAW_INTERVAL_MS) return;
      drawnMs = performance.now();
      bar.update(completed);
      await turn();
    },
    [Symbol.dispose]: () => {
      if (isOpen) bar.stop();
      isOpen = false;
    },
  };
}
