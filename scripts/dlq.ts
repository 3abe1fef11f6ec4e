import { createDeadLetterProgram } from './operate/dlq-program.ts';
import { runLegacyProgram } from './operate/legacy-program.ts';

process.exitCode = await runLegacyProgram(createDeadLetterProgram(), process.argv.slice(2));
