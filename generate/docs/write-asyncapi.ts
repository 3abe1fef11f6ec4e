import { writeFileSync } from 'node:fs';
import { createAsyncApi } from './asyncapi.ts';

/** Regenerates docs/asyncapi.json; a test fails if it is out of date. */
writeFileSync('docs/asyncapi.json', `${JSON.stringify(createAsyncApi(), null, 2)}\n`);
