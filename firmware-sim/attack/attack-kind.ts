/** Simulated attacks. Each attacker has its own source address and a reserved device whose credentials it may know. */
export const ATTACK_KINDS = [
  /** Resends an envelope that the platform already acknowledged to a victim device. */
  'replay',
  /** Uses a valid API key with the wrong signing key. */
  'bad-signature',
  /** Validly signed, but older than the maximum envelope age. */
  'stale',
  /** Validly signed, but with an API key that was never issued. */
  'unknown-key',
  /** A registered device that exceeds its rate limit. */
  'flood',
  /** Declares a Content-Length above the request size limit. */
  'oversize',
  'garbage',
] as const;
export type AttackKind = (typeof ATTACK_KINDS)[number];

/** Values of `--attack`; `mix` runs all kinds concurrently. */
export const ATTACK_CHOICES = ['none', 'mix', ...ATTACK_KINDS] as const;
export type AttackChoice = (typeof ATTACK_CHOICES)[number];
