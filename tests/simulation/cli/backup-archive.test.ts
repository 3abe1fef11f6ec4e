import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { deflateRawSync } from 'node:zlib';
import { encode } from 'cborg';
import { readArchive, writeArchive } from '../../../cli/system/backup/archive.ts';
import type { BackupRecord } from '../../../cli/system/backup/records.ts';
import { createScratchFolder } from '../../support/backups.ts';

const FILE = { type: 'file', path: 'tokens/key', mode: 0o600, content: Buffer.from('secret') } as const;
const RECORDS: readonly BackupRecord[] = [FILE, { type: 'end', sequences: [] }];
const read = (path: string, passphrase?: string) => Readable.from(readArchive(path, passphrase)).toArray();

test('every truncation and every changed byte of an archive is refused', async () => {
  await using scratch = await createScratchFolder();
  const path = join(scratch.path, 'archive');
  await writeArchive(path, Readable.from(RECORDS));
  assert.deepEqual(await read(path), RECORDS);
  assert.equal((await stat(path)).mode & 0o777, 0o600);
  const bytes = await readFile(path);
  for (const [at, byte] of bytes.entries()) {
    for (const damaged of [bytes.subarray(0, at), bytes.with(at, byte ^ 1)]) {
      await writeFile(path, damaged);
      await assert.rejects(read(path), { name: 'CommandFailure' });
    }
  }
});

test('an encrypted archive needs its passphrase, and is authenticated', async () => {
  await using scratch = await createScratchFolder();
  const path = join(scratch.path, 'archive');
  await writeArchive(path, Readable.from(RECORDS), 'right');
  assert.deepEqual(await read(path, 'right'), RECORDS);
  await assert.rejects(read(path), /is encrypted: set TELLTALE_BACKUP_PASSPHRASE/);
  await assert.rejects(read(path, 'wrong'), /cannot be decrypted/);
  const bytes = await readFile(path);
  assert.ok(!bytes.includes(deflateRawSync(encode(FILE), { level: 3 })));
  await writeFile(path, bytes.with(-20, (bytes.at(-20) ?? 0) ^ 1));
  await assert.rejects(read(path, 'right'), /is damaged/);
});

test('a backup that fails leaves no file', async () => {
  await using scratch = await createScratchFolder();
  const failing = Readable.from(RECORDS).map((record: BackupRecord) =>
    record.type === 'end' ? assert.fail('lost') : record,
  );
  await assert.rejects(writeArchive(join(scratch.path, 'archive'), failing), /lost/);
  assert.deepEqual(await readdir(scratch.path), []);
});

test('a file outside the secrets folder is refused, although its checksum is right', async () => {
  await using scratch = await createScratchFolder();
  const archive = join(scratch.path, 'archive');
  for (const path of ['../key', 'tokens/../../key', '/key', String.raw`a\..\..\key`, '']) {
    const body = deflateRawSync(encode({ ...FILE, path }));
    const tag = createHash('sha256').update(Buffer.alloc(12)).update(body).digest().subarray(0, 16);
    await writeFile(archive, ['TELLTALE-BACKUP 1 P\n', Buffer.from([0, 0, 0, body.length + 16]), body, tag]);
    await assert.rejects(read(archive), /has content that this version does not accept/);
  }
});
