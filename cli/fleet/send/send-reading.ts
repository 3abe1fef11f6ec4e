import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { TELEMETRY_HTTP_METHOD, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRecord } from '../../../contracts/redis/registry.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import {
  explainWrongTemperatureUnit,
  explainCoulombOrFarad,
  metricNeedsUnit,
} from '../../../core/telemetry/senml/errors/unit-errors.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import { signPack } from '../../../platform/crypto/sign-pack.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { resolveIngestUrl } from '../../stores/find-service-urls.ts';
import { resolveStoreUrls } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { commandEnvironment } from '../../terminal.ts';
import { readPrivateKey } from '../read-private-key.ts';
import { toSenmlValue, type SendReadingArguments } from './parse-value.ts';

interface ApiKeyOptions {
  readonly apiKey?: string;
  readonly apiKeyFile?: string;
}

/**
 * Printable ASCII without spaces, so it is safe in a header. Error messages never echo the value, which may be a
 * secret.
 */
const HEADER_TOKEN = /^[\x21-\x7e]+$/;

export function readApiKey({ apiKey, apiKeyFile }: ApiKeyOptions): string {
  if (apiKey !== undefined && apiKeyFile !== undefined) {
    throw new UsageFailure('--api-key and --api-key-file cannot be used together');
  }
  if (apiKeyFile !== undefined) {
    const text = readTextFile(apiKeyFile).trim();
    if (!HEADER_TOKEN.test(text)) throw new CommandFailure(`${apiKeyFile} must contain only an API key`);
    return text;
  }
  const text = (apiKey ?? commandEnvironment()['API_KEY'] ?? '').trim();
  if (text === '') {
    throw new UsageFailure('--api-key-file or --api-key is missing: give one, or set the environment variable API_KEY');
  }
  if (HEADER_TOKEN.test(text)) return text;
  const source = apiKey === undefined ? 'the environment variable API_KEY' : '--api-key';
  throw new UsageFailure(
    `${source} is not a valid API key: ${describeForm(text)}, and an API key is one word, tt_..._...`,
  );
}

function describeForm(text: string): string {
  if (/[\r\n]/.test(text)) return 'it contains a line break';
  return /\s/.test(text) ? 'it contains a space' : 'it contains non-ASCII or control characters';
}

const NOTHING_SENT = 'nothing was sent';

/** Asks for confirmation if the unit looks unintended, because a metric's first reading fixes its unit. */
async function confirmUnit(reading: SendReadingArguments, value: unknown): Promise<void> {
  const { metric, unit } = reading;
  if (typeof value !== 'number') return;
  const ambiguity = unit === undefined ? undefined : explainCoulombOrFarad(unit, value);
  // Ingest rejects this unit unless the metric has always used it.
  const isRejected = ambiguity !== undefined && explainWrongTemperatureUnit(metric, unit ?? '', value) !== undefined;
  if (isRejected && (await isFirstReading(reading))) throw new UsageFailure(ambiguity);
  if (ambiguity !== undefined)
    await confirmOrThrow(`${ambiguity}. Send it in ${unit === 'F' ? 'farads' : 'coulombs'} anyway?`, NOTHING_SENT);
  if (unit !== undefined || !metricNeedsUnit(metric) || !(await isFirstReading(reading))) return;
  const question = `${metric} has no unit, so later readings in Cel or any other unit would be rejected. Continue?`;
  await confirmOrThrow(question, NOTHING_SENT);
}

/** Whether this is the metric's first reading. Returns false if Redis is not configured or the device is unknown. */
async function isFirstReading({ device, metric }: SendReadingArguments): Promise<boolean> {
  const { redisUrl } = await resolveStoreUrls();
  if (redisUrl === undefined) return false;
  return await withRedis(redisUrl, async (redis) => {
    const record = await redis.hget(redisKeys.devices, device);
    if (record === null || parseDeviceRecord(record).metrics.has(metric)) return false;
    const shards = Number(await redis.get(redisKeys.shardCount));
    return shards > 0 && (await redis.hexists(redisKeys.metrics(shardOf(device, shards), device), metric)) === 0;
  });
}

interface SendOptions extends OutputOptions, ApiKeyOptions {
  readonly key: string;
  readonly keyId: string;
  readonly url?: string;
  /** Send the value as a string even if it looks like a number or boolean. */
  readonly text?: boolean;
  /** Skip the confirmation for a unit that looks unintended. */
  readonly yes?: boolean;
}

const REQUEST_TIMEOUT_MS = 10_000;
const ACCEPTED = 202;

/** Rejections caused by a concurrent sender for the same device. Signing again with a fresh nonce resolves them. */
const NONCE_CONFLICT_CODES: readonly (string | undefined)[] = ['nonce-too-old', 'replay-detected'];
const MAX_ATTEMPTS = 20;
const MAX_RETRY_DELAY_MS = 50;

/** Signs one reading and posts it to ingest, as specified in docs/protocol.md. */
export async function sendReading(reading: SendReadingArguments, options: SendOptions): Promise<void> {
  const apiKey = readApiKey(options);
  const signer = { name: `${reading.device}/${options.keyId}`, key: readPrivateKey(options.key) };
  const measured = toSenmlValue(reading, options.text === true);
  if (options.yes !== true) await confirmUnit(reading, 'v' in measured ? measured.v : undefined);
  const url = new URL(TELEMETRY_PATH, await resolveIngestUrl(options.url));
  const attempt = async (): Promise<IngestReply> => {
    // The nonce and the timestamp both derive from the current microsecond, so two senders with the same timestamp also
    // collide on the nonce, and one retries.
    const nowUs = Math.floor((performance.timeOrigin + performance.now()) * 1000);
    const unit = reading.unit === undefined ? {} : { u: reading.unit };
    const content = JSON.stringify([{ n: reading.metric, ...unit, t: nowUs / 1e6, ...measured }]);
    return await post(url, content, { ...signPack(content, signer, nowUs).headers, 'X-API-Key': apiKey });
  };
  let reply = await attempt();
  for (let count = 1; count < MAX_ATTEMPTS && NONCE_CONFLICT_CODES.includes(parseProblemCode(reply.text)); count += 1) {
    await delay(Math.random() * MAX_RETRY_DELAY_MS);
    reply = await attempt();
  }
  const { status, text } = reply;
  printResult(options, { status, reply: parseReply(text) }, [`${status} ${text}`]);
  if (status === ACCEPTED) return;
  throw new CommandFailure(
    `${url.origin} rejected the reading: ${parseProblemCode(text) ?? status}; see docs/protocol.md`,
  );
}

interface IngestReply {
  readonly status: number;
  readonly text: string;
}

async function post(url: URL, body: string, headers: Readonly<Record<string, string>>): Promise<IngestReply> {
  try {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const response = await fetch(url, { method: TELEMETRY_HTTP_METHOD, headers, body, signal });
    return { status: response.status, text: (await response.text()).trim() };
  } catch (error) {
    const reason = error instanceof Error && error.cause instanceof Error ? error.cause.message : String(error);
    throw new CommandFailure(
      `${url.origin} is unreachable (${reason}): check that the platform is running, or pass --url or set TELLTALE_INGEST_URL`,
    );
  }
}

function parseReply(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const problemSchema = z.object({ code: z.string() });

/** Returns the `code` of an RFC 9457 problem document, or undefined if the text is not one. */
function parseProblemCode(text: string): string | undefined {
  return parseJsonWithSchema(problemSchema, text)?.code;
}
