import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createOpenApiDocument } from '../docs/api-document.ts';
import { createAsyncApiDocument } from '../docs/asyncapi.ts';
import { collectPublicApiSurface } from './public-names.ts';

/** Records the public interface of this source tree, for later releases to be compared with: see tests/fixtures/README.md. */
const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: write-release <folder>');
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'openapi.json.gz'), gzipSync(JSON.stringify(await createOpenApiDocument())));
writeFileSync(join(folder, 'asyncapi.json.gz'), gzipSync(JSON.stringify(createAsyncApiDocument())));
writeFileSync(join(folder, 'public-names.json'), `${JSON.stringify(collectPublicApiSurface(), null, 2)}\n`);
copyFileSync('.env.example', join(folder, 'env-example.txt'));
