import { writeFileSync } from 'node:fs';
import { createCommandsPage } from './commands-page.ts';

/** Regenerates docs/commands.md; a test fails if it is out of date. */
writeFileSync('docs/commands.md', createCommandsPage());
