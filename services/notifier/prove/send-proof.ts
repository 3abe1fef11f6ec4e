import { z } from 'zod';
import { TELEMETRY_METHOD, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { PROOF_METRIC, PROOF_UNIT } from '../../../contracts/redis/probe-device.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ProverIdentity } from '../../../control/system/health/open-prover.ts';
import { signPack } from '../../../platform/crypto/sign-pack.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const ANSWER_WITHIN_MS = 5000;
const ACCEPTED = 202;
const problemSchema = z.object({ code: z.string() });

export interface ProofWay {
  readonly identity: ProverIdentity;
  readonly redis: Redis;
  readonly ingestUrl: string;
}

export type SentProof =
  /** Taken, and known by its nonce further on. */
  | { readonly nonce: string }
  /** `isRefused`: ingest is there and does not take it. `isUnknown`: it has not been asked, because it does not know us. */
  | { readonly failure: string; readonly isRefused: boolean; readonly isUnknown?: boolean };

/** One reading, as any device sends it. */
export async function sendProof({ identity, redis, ingestUrl }: ProofWay): Promise<SentProof> {
  const { signer, apiKey, apiKeyId } = identity;
  const url = new URL(TELEMETRY_PATH, ingestUrl);
  // An API key that ingest does not know would count as an attempt to guess one.
  if ((await redis.hexists(redisKeys.apiKeys, apiKeyId)) === 0) {
    return { failure: 'it has not heard of the platform’s own key', isRefused: true, isUnknown: true };
  }
  const nowUs = Math.floor((performance.timeOrigin + performance.now()) * 1000);
  const body = JSON.stringify([{ n: PROOF_METRIC, u: PROOF_UNIT, t: nowUs / 1e6, v: 1 }]);
  const { nonce, headers } = signPack(body, signer, nowUs);
  try {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
    const all = { ...headers, 'X-API-Key': apiKey };
    const reply = await fetch(url, { method: TELEMETRY_METHOD, headers: all, body, signal });
    const text = await reply.text();
    if (reply.status === ACCEPTED) return { nonce: String(nonce) };
    return { failure: `${url.host} answers ${codeOf(text) ?? reply.status}`, isRefused: true };
  } catch {
    return { failure: `${url.host} does not answer`, isRefused: false };
  }
}

function codeOf(text: string): string | undefined {
  try {
    return problemSchema.safeParse(JSON.parse(text)).data?.code;
  } catch {
    return undefined;
  }
}
