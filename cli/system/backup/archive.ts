/**
 * An archive is a header and a sequence of frames. A frame is a 32-bit length, one record as deflated CBOR, and a tag:
 * AES-256-GCM's, or a checksum without a passphrase. The tag covers the frame's number, and the last record is `end`,
 * so frames cannot be reordered, dropped or cut off unnoticed.
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { open, rename, rm, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { decode, encode } from 'cborg';
import { syncPath } from '../../../platform/files/durable-files.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { recordSchema, type BackupRecord } from './records.ts';

const MAGIC = 'TELLTALE-BACKUP ';
const [PLAIN, ENCRYPTED] = [`${MAGIC}1 P\n`, `${MAGIC}1 E\n`];
const SALT_BYTES = 16;
const TAG_BYTES = 16;
const MAX_RECORD_BYTES = 128 * 2 ** 20;
/** One of OWASP's equivalent scrypt settings. It takes 32 MiB. */
const SCRYPT = { N: 2 ** 15, r: 8, p: 3, maxmem: 64 * 2 ** 20 };

/** Each archive has a key of its own, so the frame number is a unique nonce. */
function nonceOf(frame: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(frame, 6, 6);
  return nonce;
}

const deriveKey = (passphrase: string, salt: Buffer): Buffer => scryptSync(passphrase.normalize(), salt, 32, SCRYPT);

function seal(body: Buffer, frame: number, key: Buffer | undefined): Buffer {
  if (key === undefined) {
    return Buffer.concat([
      body,
      createHash('sha256').update(nonceOf(frame)).update(body).digest().subarray(0, TAG_BYTES),
    ]);
  }
  const cipher = createCipheriv('aes-256-gcm', key, nonceOf(frame));
  return Buffer.concat([cipher.update(body), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined if the tag does not match. */
function unseal(sealed: Buffer, frame: number, key: Buffer | undefined): Buffer | undefined {
  const body = sealed.subarray(0, -TAG_BYTES);
  if (key === undefined) return seal(body, frame, key).equals(sealed) ? body : undefined;
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, nonceOf(frame), { authTagLength: TAG_BYTES });
    return Buffer.concat([decipher.setAuthTag(sealed.subarray(-TAG_BYTES)).update(body), decipher.final()]);
  } catch {
    return undefined;
  }
}

/** Writes an owner-only archive, which appears under `path` once it is on disk and has been read back. Returns its size. */
export async function writeArchive(
  path: string,
  records: AsyncIterable<BackupRecord>,
  passphrase?: string,
): Promise<number> {
  const salt = randomBytes(SALT_BYTES);
  const key = passphrase === undefined ? undefined : deriveKey(passphrase, salt);
  const partial = `${path}.partial`;
  await using file = await open(partial, 'wx', 0o600);
  try {
    await file.writeFile(key === undefined ? PLAIN : Buffer.concat([Buffer.from(ENCRYPTED), salt]));
    let frame = 0;
    for await (const record of records) {
      // A record that a restore would reject must fail the backup.
      const encoded = encode(recordSchema.parse(record));
      if (encoded.length > MAX_RECORD_BYTES) throw new CommandFailure(`a record of type ${record.type} is too large`);
      const sealed = seal(deflateRawSync(encoded, { level: 3 }), frame++, key);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(sealed.length);
      await file.writeFile(Buffer.concat([length, sealed]));
    }
    await file.sync();
    for await (const _ of readArchive(partial, passphrase));
    await rename(partial, path);
    await syncPath(dirname(path));
    return (await file.stat()).size;
  } finally {
    await rm(partial, { force: true });
  }
}

/** Yields each record after checking it. Throws if the archive is damaged or incomplete. */
export async function* readArchive(path: string, passphrase?: string): AsyncGenerator<BackupRecord> {
  await using file = await open(path);
  const refuse = (reason: string) => new CommandFailure(`${path} ${reason}`);
  const read = async (length: number): Promise<Buffer> => {
    const bytes = await readUpTo(file, length);
    if (bytes.length < length) throw refuse('is truncated: copy it again, or use an earlier backup');
    return bytes;
  };
  const header = (await readUpTo(file, PLAIN.length)).toString();
  if (!header.startsWith(MAGIC) || header.length < PLAIN.length) throw refuse('is not an archive of "telltale backup"');
  const newer = refuse('has content that this version does not accept: restore it with the version that wrote it');
  if (header !== PLAIN && header !== ENCRYPTED) throw newer;
  if (header === ENCRYPTED && passphrase === undefined) throw refuse('is encrypted: set TELLTALE_BACKUP_PASSPHRASE');
  const key = header === ENCRYPTED ? deriveKey(passphrase ?? '', await read(SALT_BYTES)) : undefined;
  for (let frame = 0; ; frame += 1) {
    const length = (await read(4)).readUInt32BE();
    const body = length > MAX_RECORD_BYTES ? undefined : unseal(await read(length), frame, key);
    if (body === undefined && frame === 0 && key !== undefined)
      throw refuse('cannot be decrypted: check TELLTALE_BACKUP_PASSPHRASE');
    if (body === undefined) throw refuse('is damaged: copy it again, or use an earlier backup');
    const record = recordSchema.safeParse(decode(inflateRawSync(body, { maxOutputLength: MAX_RECORD_BYTES }))).data;
    if (record === undefined) throw newer;
    yield record;
    if (record.type === 'end') return;
  }
}

async function readUpTo(file: FileHandle, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, null);
  return buffer.subarray(0, bytesRead);
}
