import { runCommandLine } from './run-command-line.ts';

// Exit cleanly when a pipe consumer such as `head` closes stdout early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));
process.exitCode = await runCommandLine(process.argv.slice(2));
