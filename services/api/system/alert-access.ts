import { TtlCache } from '../../../control/ttl-cache.ts';
import { askService } from '../../../platform/http/request-service.ts';
import type { ServiceCertificate } from '../../../platform/http/service-certificate.ts';

const GOOD_FOR_MS = 60_000;
const TIMEOUT_MS = 2000;

/** Whether the broadcaster tells alerts to those alone who have a token. */
export class AlertAccess {
  readonly #url: URL;
  readonly #certificate: ServiceCertificate | undefined;
  readonly #recent = new TtlCache<boolean>(GOOD_FOR_MS);
  #last = true;

  /** @param broadcaster its address */
  constructor(broadcaster: URL, certificate: ServiceCertificate | undefined) {
    this.#url = new URL('/v1/alerts/active', broadcaster);
    this.#certificate = certificate;
  }

  /** As it was last seen, while the broadcaster does not answer. */
  async needsToken(): Promise<boolean> {
    try {
      this.#last = await this.#recent.get('', async () => {
        const status = await askService(this.#url, { withinMs: TIMEOUT_MS }, this.#certificate);
        if (status === undefined) throw new Error('the broadcaster does not answer');
        return status === 401;
      });
    } catch {
      // Whoever listens to alerts sees that there is nobody.
    }
    return this.#last;
  }
}
