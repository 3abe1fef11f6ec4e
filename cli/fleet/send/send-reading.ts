import type { KeyObject } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { TELEMETRY_METHOD, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { parseProblemCode } from './parse-reply.ts';
import { readPrivateKey } from '../../../platform/crypto/read-key.ts';
import { signPack } from '../../../platform/crypto/sign-pack.ts';
import { readFileBytes } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { findIngestUrl } from '../../stores/find-service-urls.ts';
import { checkUnit } from './check-unit.ts';
import { readApiKey, type ApiKeyOptions } from './read-api-key.ts';
import { measuredOf, type TypedReading } from './typed-record.ts';

interface SendOptions extends OutputOptions, ApiKeyOptions {
  readonly key: string;
  readonly keyId: string;
  readonly url?: string;
  /** The value is a text, whatever it looks like. */
  readonly text?: boolean;
  /** The unit is meant as it is. */
  readonly yes?: boolean;
}

const REPLY_WITHIN_MS = 10_000;
const ACCEPTED = 202;

/** Another process sends for the device at the same time, and was faster: signed anew, the reading is in time. */
const OVERTAKEN: readonly (string | undefined)[] = ['nonce-too-old', 'replay-detected'];
const MAX_ATTEMPTS = 20;
const LONGEST_PAUSE_MS = 50;

/** One envelope of one device, made as docs/protocol.md says. */
export async function sendReading(reading: TypedReading, options: SendOptions): Promise<void> {
  const apiKey = readApiKey(options);
  const signer = { name: `${reading.device}/${options.keyId}`, key: readKeyFile(options.key) };
  const measured = measuredOf(reading, options.text === true);
  if (options.yes !== true) await checkUnit(reading, 'v' in measured ? measured.v : undefined);
  const url = new URL(TELEMETRY_PATH, await findIngestUrl(options.url));
  const attempt = async (): Promise<Answer> => {
    // The nonce is that of this microsecond, and so is the time: two processes that share one share the nonce, and one sends again.
    const nowUs = Math.floor((performance.timeOrigin + performance.now()) * 1000);
    const unit = reading.unit === undefined ? {} : { u: reading.unit };
    const content = JSON.stringify([{ n: reading.metric, ...unit, t: nowUs / 1e6, ...measured }]);
    return await post(url, content, { ...signPack(content, signer, nowUs).headers, 'X-API-Key': apiKey });
  };
  let answer = await attempt();
  for (let count = 1; count < MAX_ATTEMPTS && OVERTAKEN.includes(parseProblemCode(answer.text)); count += 1) {
    await delay(Math.random() * LONGEST_PAUSE_MS);
    answer = await attempt();
  }
  const { status, text } = answer;
  tellResult(options, { status, reply: parseReply(text) }, [`${status} ${text}`]);
  if (status === ACCEPTED) return;
  throw new CommandFailure(
    `${url.origin} refuses the reading: ${parseProblemCode(text) ?? status}; docs/protocol.md explains it`,
  );
}

interface Answer {
  readonly status: number;
  readonly text: string;
}

async function post(url: URL, body: string, headers: Readonly<Record<string, string>>): Promise<Answer> {
  try {
    const signal = AbortSignal.timeout(REPLY_WITHIN_MS);
    const response = await fetch(url, { method: TELEMETRY_METHOD, headers, body, signal });
    return { status: response.status, text: (await response.text()).trim() };
  } catch (error) {
    const why = error instanceof Error && error.cause instanceof Error ? error.cause.message : String(error);
    throw new CommandFailure(
      `${url.origin} does not answer (${why}): is the platform running? Else give --url, or set TELLTALE_INGEST_URL`,
    );
  }
}

function readKeyFile(file: string): KeyObject {
  const key = readPrivateKey(readFileBytes(file), file);
  if (!key.ok) throw new CommandFailure(`${file} ${key.error}`);
  return key.value;
}

function parseReply(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
