/** One hour of rejected requests from an API client: an address, or an account or token at an address. */
export interface ClientRejections {
  /** The account or token; undefined for an anonymous client. */
  readonly who: string | undefined;
  /** Whether signed-in users share the address, as in an office, where many rejections are harmless. */
  readonly isShared: boolean;
  readonly refused: number;
  /** Rejected requests for unknown paths. */
  readonly missing: number;
  /** Rejected requests that matched a scan or injection pattern. */
  readonly probes: number;
  /** Wrong passwords for accounts that have never signed in from this address. */
  readonly wrongPasswords: number;
  /** Number of distinct accounts with such wrong passwords. */
  readonly accounts: number;
}

export interface AnomalyThresholds {
  readonly refused: number;
  readonly missing: number;
  readonly probes: number;
  readonly wrongPasswords: number;
  readonly accounts: number;
}

export const CLIENT_ANOMALY_KINDS = [
  'many-accounts',
  'wrong-passwords',
  'weak-spots',
  'unknown-pages',
  'refused-often',
] as const;
export type ClientAnomalyKind = (typeof CLIENT_ANOMALY_KINDS)[number];

/** Returns the most serious anomaly, or undefined for a normal client. */
export function detectClientAnomaly(
  record: ClientRejections,
  limits: AnomalyThresholds,
): ClientAnomalyKind | undefined {
  if (record.accounts > limits.accounts) return 'many-accounts';
  if (record.wrongPasswords > limits.wrongPasswords) return 'wrong-passwords';
  if (record.probes > limits.probes) return 'weak-spots';
  if (record.isShared) return undefined;
  if (record.missing > limits.missing) return 'unknown-pages';
  return record.refused > limits.refused ? 'refused-often' : undefined;
}
