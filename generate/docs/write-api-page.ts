import { writeFileSync } from 'node:fs';
import { renderApiReferencePage } from './api-page.ts';

/** Regenerates docs/api.md; a test fails if it is out of date. */
writeFileSync('docs/api.md', await renderApiReferencePage());
