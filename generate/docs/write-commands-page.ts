import { writeFileSync } from 'node:fs';
import { renderCliReferencePage } from './commands-page.ts';

/** Regenerates docs/commands.md; a test fails if it is out of date. */
writeFileSync('docs/commands.md', renderCliReferencePage());
