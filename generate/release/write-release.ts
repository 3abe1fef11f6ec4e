import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { RELEASES } from '../../testbed/releases/releases.ts';
import { createOpenApiDocument } from '../docs/api-document.ts';
import { createAsyncApiDocument } from '../docs/asyncapi.ts';
import { collectPublicApiSurface, type PublicApiSurface } from './public-names.ts';

/** Records the public interface of this source tree as the latest release's: see tests/fixtures/README.md. */
const folders = RELEASES.map((release) => join('tests/fixtures', release));
const folder = folders.pop() ?? '';

const readEarlier = (name: string): readonly Buffer[] =>
  folders.map((each) => join(each, name)).flatMap((path) => (existsSync(path) ? [readFileSync(path)] : []));
const write = (name: string, content: string): void =>
  writeFileSync(join(folder, name), name.endsWith('.gz') ? gzipSync(content) : content, { flag: 'wx' });

mkdirSync(folder, { recursive: true });
write('openapi.json.gz', JSON.stringify(await createOpenApiDocument()));
write('asyncapi.json.gz', JSON.stringify(createAsyncApiDocument()));

const { provided, required } = collectPublicApiSurface();
const knownNames = readEarlier('public-names.json.gz').flatMap(
  (bytes) => (JSON.parse(gunzipSync(bytes).toString()) as PublicApiSurface).provided,
);
write(
  'public-names.json.gz',
  JSON.stringify({ provided: provided.filter((name) => !knownNames.includes(name)), required }),
);

const knownSettings = readEarlier('env-example.txt').flatMap((bytes) => bytes.toString().split('\n'));
const settings = readFileSync('.env.example', 'utf8').match(/^#?[A-Z_\d]+=.*$/gm) ?? [];
write('env-example.txt', settings.flatMap((line) => (knownSettings.includes(line) ? [] : `${line}\n`)).join(''));
