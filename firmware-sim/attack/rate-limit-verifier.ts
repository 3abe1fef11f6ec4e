/** A policy of the RateLimit-Policy field (draft-ietf-httpapi-ratelimit-headers): `"burst";q=100;w=1`. */
const POLICY = /^"([a-z]+)";q=([0-9]+);w=([0-9]+)$/;

interface Policy {
  readonly quota: number;
  readonly windowS: number;
}

/** Checks that a rate limiter accepts no more of a flood than its advertised policies allow. */
export class RateLimitVerifier {
  readonly #startedMs: number;
  readonly #policies = new Map<string, Policy>();
  #accepted = 0;

  /** `startedMs` is the monotonic time before the first request. */
  constructor(startedMs: number) {
    this.#startedMs = startedMs;
  }

  recordAccepted(): void {
    this.#accepted += 1;
  }

  /** Records the policy in a RateLimit-Policy response header; ignores unparseable values. */
  recordPolicy(field: string | undefined): void {
    const [, name, quota, windowS] = POLICY.exec(field ?? '') ?? [];
    if (name !== undefined) this.#policies.set(name, { quota: Number(quota), windowS: Number(windowS) });
  }

  /** Number of requests accepted above the strictest policy, assuming a token bucket that starts full. */
  excess(nowMs: number): number {
    const elapsedS = (nowMs - this.#startedMs) / 1000;
    const limits = [...this.#policies.values()].map(({ quota, windowS }) =>
      Math.ceil(quota * (1 + elapsedS / windowS)),
    );
    return Math.max(0, this.#accepted - Math.min(...limits));
  }
}
