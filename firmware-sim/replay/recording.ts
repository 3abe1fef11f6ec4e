import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { z } from 'zod';
import { createTextDecoder } from '../../core/text/decode-text.ts';
import { parseJsonText } from '../../core/text/parse-json-text.ts';
import { UsageError } from '../usage-error.ts';

/** Samples of one axis, in gal. Three axes must fit in one pack of 1,000 records. */
const axis = z.array(z.number()).min(1).max(333);

const recordSchema = z
  .object({
    device_id: z.string().regex(/^[A-Za-z0-9._-]{1,64}$/),
    /** Device time of the last sample, in Unix seconds. */
    device_t: z.number().positive(),
    /** Server arrival time, in Unix seconds. */
    cloud_t: z.number().positive(),
    /** Sample rate in Hz. */
    sr: z.number().positive(),
    x: axis,
    y: axis,
    z: axis,
  })
  .refine(
    ({ x, y, z: vertical }) => x.length === y.length && x.length === vertical.length,
    'axes of different lengths',
  );

/** One line of a recording: about one second of samples from one device. */
export type RecordedSecond = z.infer<typeof recordSchema>;

/** Streams the records of a plain or gzipped recording in file order, which is arrival order. */
export async function* readRecording(path: string): AsyncGenerator<RecordedSecond> {
  const isZipped = await isGzipped(path);
  const file = createReadStream(path);
  const unzipped = isZipped ? file.pipe(createGunzip()) : file;
  file.once('error', (error) => unzipped.destroy(error));
  let line = 0;
  try {
    for await (const text of linesOf(unzipped)) {
      line += 1;
      if (text.trim() !== '') yield parseRecord(text, `${path}:${line}`);
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${path} cannot be read to its end: ${explainUnreadable(error)}`, { cause: error });
  } finally {
    file.destroy();
    unzipped.destroy();
  }
}

function explainUnreadable(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ENOENT') return 'there is no such file';
  if (code.startsWith('Z_')) return 'its gzip compression is damaged, or its end is missing';
  if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') return 'it is not UTF-8; save it as UTF-8';
  return `the system refuses it (${code === '' ? String(error) : code})`;
}

/** Splits a stream into lines. Unlike node:readline, this propagates input errors. */
async function* linesOf(input: Readable): AsyncGenerator<string> {
  let rest = '';
  let decoder: ReturnType<typeof createTextDecoder> | undefined;
  for await (const chunk of input as AsyncIterable<Uint8Array>) {
    decoder ??= createTextDecoder(chunk);
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  yield rest + (decoder?.decode() ?? '');
}

async function isGzipped(path: string): Promise<boolean> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return false;
  try {
    const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
    return buffer[0] === 0x1f && buffer[1] === 0x8b;
  } finally {
    await file.close();
  }
}

function parseRecord(text: string, where: string): RecordedSecond {
  const json = parseJsonText(text);
  if (!json.ok) throw new UsageError(`${where} is not a record of a recording: ${json.error.replace(/^line 1, /, '')}`);
  const record = recordSchema.safeParse(json.value);
  if (record.success) return record.data;
  const names = record.error.issues.map(({ path }) => path.join('.')).filter((name) => name !== '');
  const wrong = names.length === 0 ? 'its axes have different lengths' : `${names.join(', ')} missing or wrong`;
  throw new UsageError(`${where} is not a record of a recording: ${wrong}`);
}
