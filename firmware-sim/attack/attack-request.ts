import type { TelemetryRequest } from '../transport/http-connection.ts';
import type { AttackOutcome } from './required-outcome.ts';

/** One attack request and the responses that count as correct. */
export interface AttackRequest {
  readonly post: TelemetryRequest;
  readonly required: readonly AttackOutcome[];
}

/** Builds the next attack request, or returns undefined if none is available yet (nothing captured to replay). */
export type AttackGenerator = () => AttackRequest | undefined;
