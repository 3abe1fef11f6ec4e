import { readFileSync, writeFileSync } from 'node:fs';
import { withConfigurationTable } from './configuration-table.ts';

const PAGE = 'docs/configuration.md';

/** Regenerates the settings table; a test fails if it is out of date. */
writeFileSync(PAGE, withConfigurationTable(readFileSync(PAGE, 'utf8')));
