import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { unzipSync } from 'fflate';
import { openApi } from '../../support/running-api.ts';

test('each file of the console is where its pages look for it, and no other file is there', async () => {
  await using api = await openApi();
  const get = async (path: string) => {
    const response = await fetch(`${api.url}${path}`, { headers: { 'accept-encoding': 'gzip' } });
    await response.arrayBuffer();
    const { status, headers } = response;
    return [status, headers.get('content-type'), headers.get('content-encoding'), headers.get('cache-control')];
  };
  const [script = ''] = readdirSync('dist/site/assets').filter((name) => name.endsWith('.js'));
  const [, type, , forEver] = await get(`/assets/${script}`);
  assert.match(String(type), /javascript/);
  assert.match(String(forEver), /immutable/);
  const [tile, , , noCache] = await get('/map/0/0/0.pbf');
  assert.deepEqual([tile, noCache], [200, 'no-cache']);
  for (const path of ['/manual', '/manual/']) {
    assert.equal((await fetch(`${api.url}${path}`)).url, `${api.url}/manual/index.html`);
  }
  for (const path of ['/map/0/0/1.pbf', '/map/0/0/..%2F..%2F..%2Findex.pbf', '/assets/none.js']) {
    const [status, problem] = await get(path);
    assert.equal(status, 404, path);
    assert.match(String(problem), /^application\/problem\+json/);
  }
});

test('the device libraries can be downloaded without signing in', async () => {
  await using api = await openApi();
  const download = async (name: string) =>
    Buffer.from(await (await fetch(`${api.url}/downloads/${name}`)).arrayBuffer());
  assert.deepEqual(await download('telltale.py'), readFileSync('clients/python/telltale.py'));
  const files = unzipSync(await download('Telltale.zip'));
  assert.deepEqual(
    Buffer.from(files['Telltale/src/telltale/core/client.c'] ?? []),
    readFileSync('clients/c/src/client.c'),
  );
  // The IDE puts src on the include path of the whole build, where another header could hide one of Arduino's.
  const headers = Object.keys(files).filter((name) => /^Telltale\/src\/[^/]+\.h$/.test(name));
  assert.deepEqual(headers, ['Telltale/src/Telltale.h']);
});

const readBuilt = (path: string): Buffer => readFileSync(`dist/site${path}`);

test("the resident's page, with everything that it loads before a warning, is under 100 kB compressed", () => {
  const files = new Set(['/resident.html', '/resident-worker.js']);
  for (const file of files) {
    const references = /(?:src|href)="(\/[^"]+\.\w+)"|(?:from|import)\s*["`]\.\/([\w.-]+)["`]/g;
    for (const [, path, imported] of readBuilt(file).toString().matchAll(references))
      files.add(path ?? `/assets/${imported}`);
  }
  const names = [...files].join(' ');
  assert.match(names, /assets\/\S+\.js.*assets\/\S+\.css/);
  const bytes = [...files].reduce((sum, file) => sum + gzipSync(readBuilt(file)).length, 0);
  assert.ok(bytes < 100_000, `${bytes} bytes in ${names}`);
});

test("the resident's app starts at /public, and has the PNG icons that phones need", () => {
  const { start_url: start, icons } = JSON.parse(readBuilt('/resident-es.webmanifest').toString()) as {
    start_url: string;
    icons: { src: string; sizes: string }[];
  };
  assert.equal(start, '/public');
  for (const size of [192, 512]) {
    const png = readBuilt(icons.find(({ sizes }) => sizes === `${size}x${size}`)?.src ?? '');
    assert.deepEqual([png.toString('latin1', 1, 4), png.readUInt32BE(16), png.readUInt32BE(20)], ['PNG', size, size]);
  }
});
