import { randomInt } from 'node:crypto';
import { z } from 'zod';
import { TELEMETRY_HTTP_METHOD, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { PROBE_METRIC, PROBE_UNIT } from '../../../contracts/redis/probe-device.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ProbeCredentials } from '../../../control/system/health/probe-identity.ts';
import { clockFailure } from '../../../core/health/clock-failure.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import { nonceAt, signPack } from '../../../platform/crypto/sign-pack.ts';
import { fetchText } from '../../../platform/http/request-service.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const REQUEST_TIMEOUT_MS = 5000;
const ACCEPTED = 202;
const problemSchema = z.object({ code: z.string(), server_time: z.number().optional() });
/** Keeps notifiers that continue from the same nonce apart. */
const MAX_NONCE_STEP = 64;

export interface ProbeTarget {
  readonly identity: ProbeCredentials;
  readonly redis: Redis;
  readonly ingestUrl: string;
}

export type ProbeSendResult =
  /** Accepted; the nonce identifies the reading downstream. */
  | { readonly nonce: string }
  /**
   * `isRejected`: ingest is up but did not accept the reading. `isUnknown`: not sent, because the API key is missing
   * from Redis.
   */
  | { readonly failure: string; readonly isRejected: boolean; readonly isUnknown?: boolean };

/** Posts one signed test reading to ingest, like any device. */
export async function sendProbeReading({ identity, redis, ingestUrl }: ProbeTarget): Promise<ProbeSendResult> {
  const { signer, apiKey, apiKeyId } = identity;
  const url = new URL(TELEMETRY_PATH, ingestUrl);
  // Check first: ingest would count an unknown API key as a brute-force attempt.
  if ((await redis.hexists(redisKeys.apiKeys, apiKeyId)) === 0) {
    return { failure: 'the API key of the probe is not registered yet', isRejected: true, isUnknown: true };
  }
  // Nonces must not follow the clock back, nor fall behind those of a notifier that started while it was ahead.
  const steadyNonce = nonceAt(Math.floor((performance.timeOrigin + performance.now()) * 1000));
  const lastNonce = Number(await redis.get(redisKeys.lastProbeNonce)) || 0;
  const nowUs = Date.now() * 1000;
  const body = JSON.stringify([{ n: PROBE_METRIC, u: PROBE_UNIT, t: nowUs / 1e6, v: 1 }]);
  const { nonce, headers } = signPack(
    body,
    signer,
    nowUs,
    Math.max(steadyNonce, lastNonce + randomInt(1, MAX_NONCE_STEP)),
  );
  try {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const all = { ...headers, 'X-API-Key': apiKey };
    const reply = await fetchText(url, { method: TELEMETRY_HTTP_METHOD, headers: all, body, signal });
    if (reply.status === ACCEPTED) return { nonce: String(nonce) };
    const { code = reply.status, server_time: serverS } = parseJsonWithSchema(problemSchema, reply.text) ?? {};
    if (code !== 'timestamp-skew' || serverS === undefined)
      return { failure: `${url.host} returned ${code}`, isRejected: true };
    const aheadS = Math.round(serverS - nowUs / 1e6);
    const detail = `${url.host} is ${Math.abs(aheadS)} s ${aheadS > 0 ? 'ahead of' : 'behind'} the notifier`;
    return { failure: clockFailure(detail), isRejected: true };
  } catch {
    return { failure: `${url.host} is not responding`, isRejected: false };
  }
}
