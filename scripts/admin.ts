import { createAdminProgram } from './operate/admin-program.ts';
import { runLegacyProgram } from './operate/legacy-program.ts';

process.exitCode = await runLegacyProgram(createAdminProgram(), process.argv.slice(2));
