import { createPrivateKey, createPublicKey, sign, verify, type KeyObject } from 'node:crypto';
import { SENML_JSON } from '../../../contracts/protocol/unverified-envelope.ts';
import { formatSignatureParams, signatureBase } from '../../../contracts/protocol/http-signature.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { readOwnCpuUs } from '../process-cost.ts';

interface Signed {
  readonly message: Buffer;
  readonly signature: Buffer;
}

const MESSAGES = 256;
const DIGEST_BASE64 = Buffer.alloc(32, 7).toString('base64');

/** Baseline for ingest: P-256 verifications per second by node:crypto on one core, with the key already imported. */
export class SignatureVerifyBenchmark {
  readonly #key: KeyObject;
  readonly #signed: readonly Signed[];
  #verified = 0;
  #elapsedMs = 0;
  #cpuUs = 0;
  #highestPerS = 0;

  constructor() {
    const [device] = createBenchFleet(1);
    if (device === undefined) throw new Error('a fleet without a device');
    const privateKey = createPrivateKey({ key: device.key.private_key, format: 'jwk' });
    this.#key = createPublicKey(privateKey);
    this.#signed = Array.from({ length: MESSAGES }, (_, index) => {
      const keyId = `${device.id}/${device.key.id}`;
      const createdS = Math.floor(Date.now() / 1000);
      const params = formatSignatureParams({ createdS, keyId, nonce: createdS * 2 ** 20 + index });
      const message = Buffer.from(signatureBase(SENML_JSON, `sha-256=:${DIGEST_BASE64}:`, params));
      return { message, signature: sign('sha256', message, { key: privateKey, dsaEncoding: 'ieee-p1363' }) };
    });
  }

  /** Mean rate over all samples. */
  get perS(): number {
    return (this.#verified * 1000) / this.#elapsedMs;
  }

  /** CPU time (not wall time) per verification, in microseconds. */
  get usEach(): number {
    return this.#cpuUs / this.#verified;
  }

  get highestPerS(): number {
    return this.#highestPerS;
  }

  /** Verifies signatures for `durationMs`, blocking the event loop. */
  sample(durationMs: number): void {
    const startedAtMs = performance.now();
    const cpuBefore = readOwnCpuUs();
    let verified = 0;
    while (performance.now() - startedAtMs < durationMs) {
      for (const { message, signature } of this.#signed) {
        if (!verify('sha256', message, { key: this.#key, dsaEncoding: 'ieee-p1363' }, signature)) {
          throw new Error('a good signature does not verify');
        }
      }
      verified += this.#signed.length;
    }
    const elapsedMs = performance.now() - startedAtMs;
    this.#cpuUs += readOwnCpuUs() - cpuBefore;
    this.#verified += verified;
    this.#elapsedMs += elapsedMs;
    this.#highestPerS = Math.max(this.#highestPerS, (verified * 1000) / elapsedMs);
  }
}
