import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { readJsonFile } from '../../../../platform/files/read-json-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'telltale-files-'));
after(() => rmSync(folder, { recursive: true }));

function written(content: string | Uint8Array): string {
  const path = join(folder, 'file.json');
  writeFileSync(path, content);
  return path;
}

test('a JSON file is read as any program saves it, gzipped too', () => {
  const json = '{"site": "Kühlhaus"}';
  for (const content of [json, `\ufeff${json}\r\n`, Buffer.from(`\ufeff${json}`, 'utf16le'), gzipSync(json)]) {
    assert.deepEqual(readJsonFile(written(content)), { site: 'Kühlhaus' });
  }
});

test('what cannot be read is told with the file, the cause and what to do', () => {
  for (const [path, why] of [
    [join(folder, 'none.json'), /none\.json cannot be read: there is no such file$/],
    [folder, /cannot be read: it is a folder, not a file$/],
    [written(gzipSync('{"site": "a long one, so that something is missing"}').subarray(0, 30)), /gzip .* is damaged/],
  ] as const) {
    assert.throws(() => readJsonFile(path), why);
  }
  for (const [content, why] of [
    [Buffer.from('{"site": "Kühlhaus"}', 'latin1'), /file\.json is not UTF-8: save it as UTF-8/],
    ['{"site": }', /file\.json is not valid JSON: line 1, column 10/],
    ['{"limit": 30, "limit": 45}', /file\.json has the member "limit" twice in one object: keep one$/],
  ] as const) {
    assert.throws(() => readJsonFile(written(content)), why);
  }
});
