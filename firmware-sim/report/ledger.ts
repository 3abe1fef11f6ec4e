import { createWriteStream, mkdirSync, type WriteStream } from 'node:fs';
import { once } from 'node:events';
import { finished } from 'node:stream/promises';
import { dirname } from 'node:path';
import type { AcknowledgementKind } from '../device/outbox-observer.ts';
import type { Pack } from '../pack.ts';
import { UsageError } from '../usage-error.ts';

/** Writes one JSON line per acknowledged pack, to check later that all of them were stored. */
export class AcknowledgementLedger {
  readonly #file: WriteStream;

  constructor(file: WriteStream) {
    this.#file = file;
  }

  append({ deviceId, metrics, readings }: Pack, nonce: number, outcome: AcknowledgementKind): void {
    this.#file.write(`${JSON.stringify({ device: deviceId, nonce, metrics, readings, outcome })}\n`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#file.end();
    await finished(this.#file);
  }
}

export async function openLedger(path: string): Promise<AcknowledgementLedger> {
  try {
    // An inherited descriptor may be a socket, which cannot be opened by its path.
    const [, descriptor] = /^\/dev\/fd\/(\d+)$/.exec(path) ?? [];
    if (descriptor !== undefined) return new AcknowledgementLedger(createWriteStream(path, { fd: Number(descriptor) }));
    mkdirSync(dirname(path), { recursive: true });
    const file = createWriteStream(path);
    await once(file, 'open');
    return new AcknowledgementLedger(file);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new UsageError(`--ledger ${path} cannot be written: ${reason}`, { cause });
  }
}
