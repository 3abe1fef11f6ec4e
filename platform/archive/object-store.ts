import { createHash } from 'node:crypto';
import type * as Sdk from '@aws-sdk/client-s3';

const CONNECT_TIMEOUT_MS = 2000;
/** Shorter than a transaction may be idle, because storing reads the archive to find repeated samples. */
const READ_TIMEOUT_MS = 8000;
const WRITE_TIMEOUT_MS = 120_000;

/** The archive cannot be reached, or does not return what was stored. The message is for operators. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
  readonly isTimeout: boolean;

  constructor(reason: string, isTimeout = false) {
    super(`the archive is unavailable: ${reason}`);
    this.isTimeout = isTimeout;
  }
}

/** A folder in an S3 bucket. Every method rejects with an `ArchiveError`. */
export class ObjectStore {
  readonly #url: URL;
  readonly #bucket: string;
  readonly #folder: readonly string[];
  #client: Sdk.S3Client | undefined;

  /** @param url a valid `TELLTALE_ARCHIVE_URL` */
  constructor(url: string) {
    this.#url = new URL(url);
    [this.#bucket = '', ...this.#folder] = this.#url.pathname.split('/').filter(Boolean).map(decodeURIComponent);
  }

  async put(key: string, body: Buffer): Promise<void> {
    // A bucket with Object Lock refuses an upload without a checksum.
    const ContentMD5 = createHash('md5').update(body).digest('base64');
    await this.#request(`write ${key}`, WRITE_TIMEOUT_MS, (sdk, client, options) =>
      client.send(new sdk.PutObjectCommand({ ...this.#locate(key), Body: body, ContentMD5 }), options),
    );
  }

  async get(key: string, { start, bytes }: { readonly start: number; readonly bytes: number }): Promise<Buffer> {
    const Range = `bytes=${start}-${start + bytes - 1}`;
    return await this.#request(`read ${key}`, READ_TIMEOUT_MS, async (sdk, client, options) => {
      const { Body } = await client.send(new sdk.GetObjectCommand({ ...this.#locate(key), Range }), options);
      return Buffer.from((await Body?.transformToByteArray()) ?? []);
    });
  }

  /** Reads an object back, and rejects unless it has exactly these bytes. */
  async verify(key: string, expected: Buffer): Promise<void> {
    await this.#request(`read back ${key}`, WRITE_TIMEOUT_MS, async (sdk, client, options) => {
      const { Body } = await client.send(new sdk.GetObjectCommand(this.#locate(key)), options);
      let [at, isSame] = [0, true];
      for await (const part of Body as AsyncIterable<Buffer>) {
        isSame &&= part.equals(expected.subarray(at, at + part.length));
        at += part.length;
      }
      if (!isSame || at !== expected.length) throw new Error('it differs from what was written');
    });
  }

  /** Succeeds if the object does not exist. */
  async delete(key: string): Promise<void> {
    await this.#request(`delete ${key}`, WRITE_TIMEOUT_MS, (sdk, client, options) =>
      client.send(new sdk.DeleteObjectCommand(this.#locate(key)), options),
    );
  }

  close(): void {
    this.#client?.destroy();
  }

  #locate(key: string) {
    return { Bucket: this.#bucket, Key: [...this.#folder, key].join('/') };
  }

  async #request<T>(
    action: string,
    timeoutMs: number,
    send: (sdk: typeof Sdk, client: Sdk.S3Client, options: { abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    // Loaded on first use, so that an installation without an archive does not pay for it.
    const sdk = await import('@aws-sdk/client-s3');
    const { origin, username, password, searchParams } = this.#url;
    // With these given, the SDK looks for neither credentials nor a region, as it would at the instance metadata service.
    this.#client ??= new sdk.S3Client({
      endpoint: origin,
      region: searchParams.get('region') || 'us-east-1',
      credentials: { accessKeyId: decodeURIComponent(username), secretAccessKey: decodeURIComponent(password) },
      defaultsMode: 'standard',
      forcePathStyle: true,
      // Not every S3 server knows the SDK's checksums, and Telltale has its own.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { connectionTimeout: CONNECT_TIMEOUT_MS },
    });
    const abortSignal = AbortSignal.timeout(timeoutMs);
    try {
      return await send(sdk, this.#client, { abortSignal });
    } catch (error) {
      const { name, message } = error instanceof Error ? error : new Error(String(error));
      const reason = abortSignal.aborted ? `no response in ${timeoutMs / 1000} s` : message || name;
      const advice = 'Check the storage server and TELLTALE_ARCHIVE_URL';
      const isTimeout = abortSignal.aborted || name === 'TimeoutError';
      throw new ArchiveError(`cannot ${action} (${reason}). ${advice}`, isTimeout);
    }
  }
}
