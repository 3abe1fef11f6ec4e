import { TtlCache } from '../../../control/ttl-cache.ts';
import { fetchServiceStatus } from '../../../platform/http/request-service.ts';
import type { ServiceCertificate } from '../../../platform/http/service-certificate.ts';

const CACHE_TTL_MS = 60_000;
const TIMEOUT_MS = 2000;

/** Detects whether the broadcaster requires a token for the alert stream. */
export class BroadcasterAuthModeDetector {
  readonly #url: URL;
  readonly #certificate: ServiceCertificate | undefined;
  readonly #cache = new TtlCache<boolean>(CACHE_TTL_MS);
  #last = true;

  constructor(broadcaster: URL, certificate: ServiceCertificate | undefined) {
    this.#url = new URL('/v1/alerts/active', broadcaster);
    this.#certificate = certificate;
  }

  /** Returns the last known value while the broadcaster is unreachable. */
  async needsToken(): Promise<boolean> {
    try {
      this.#last = await this.#cache.get('', async () => {
        const status = await fetchServiceStatus(this.#url, { withinMs: TIMEOUT_MS }, this.#certificate);
        if (status === undefined) throw new Error('the broadcaster is not responding');
        return status === 401;
      });
    } catch {
      // Alert stream clients notice an unreachable broadcaster themselves.
    }
    return this.#last;
  }
}
