import { writeFileSync } from 'node:fs';
import { processFailurePath } from '../../scripts/test/failures.ts';
import { EXIT_FILE_TIMEOUT } from '../../scripts/test/own-session.ts';
import { requireVariable } from './require-variable.ts';

export interface FileDeadline {
  begin(file: string): void;
  end(): void;
}

/** For a fault that cannot be traced to one file, so that no rerun may clear it. */
export function failWholeRun(...message: unknown[]): void {
  console.error(...message);
  writeFileSync(processFailurePath(requireVariable('TELLTALE_TEST_FOLDER')), '');
}

/**
 * A file that hangs ends its process, with its name and what kept it alive, and takes its servers with it. The runner's own
 * time limit is a signal, which would leave them behind.
 */
export function createFileDeadline(): FileDeadline {
  const deadlineMs = Number(requireVariable('TELLTALE_TEST_FILE_DEADLINE_MS'));
  const ended: string[] = [];
  let running: string | undefined;
  const end = (): void => {
    const kept = [...new Set(process.getActiveResourcesInfo())].join(', ');
    const who = running ?? `The process of ${ended.join(', ') || 'tests that never began'}`;
    const report = running === undefined ? failWholeRun : console.error;
    report(`${who} did not end within ${deadlineMs} ms. Still open: ${kept}`);
    process.exit(running === undefined ? 1 : EXIT_FILE_TIMEOUT);
  };
  const timer = setTimeout(end, deadlineMs).unref();
  return {
    begin: (file) => {
      running = file;
      timer.refresh();
    },
    end: () => {
      if (running !== undefined) ended.push(running);
      running = undefined;
      timer.refresh();
    },
  };
}
