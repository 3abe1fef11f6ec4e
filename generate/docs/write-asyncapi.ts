import { writeFileSync } from 'node:fs';
import { createAsyncApiDocument } from './asyncapi.ts';

/** Regenerates docs/asyncapi.json; a test fails if it is out of date. */
writeFileSync('docs/asyncapi.json', `${JSON.stringify(createAsyncApiDocument(), null, 2)}\n`);
