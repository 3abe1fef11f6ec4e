/**
 * The device that the platform is itself. What it signs goes the way of every reading, from ingest to the broadcasters, and is told to
 * nobody: see services/notifier/prove. Nobody else can register a device of this name.
 */
export const PROVER = 'telltale:prover';
export const PROVER_KEY = '1';
/** What it measures. */
export const PROOF_METRIC = 'proof';
export const PROOF_UNIT = 'count';

/** Of a broadcaster: whether it has heard of a proof, by the nonce of its envelope. */
export const proofPath = (nonce: string): string => `/v1/proofs/${nonce}`;
