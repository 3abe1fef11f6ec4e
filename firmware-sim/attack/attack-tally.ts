import type { AttackKind } from './attack-kind.ts';
import { ACCEPTED_OUTCOME, includesOutcome, type AttackOutcome } from './required-outcome.ts';

export class AttackCounters {
  sent = 0;
  /** Requests that should have been rejected but were accepted. */
  accepted = 0;
  /** Responses that match no expected outcome, including wrongly accepted requests. */
  unexpected = 0;
  /** Flood requests that were accepted within the rate limit. */
  withinAllowance = 0;
  /** Rejected requests by error code. */
  readonly byCode = new Map<string, number>();
  /** Unexpected responses by attack kind, status and code, for the failure message. */
  readonly unexpectedResponses = new Map<string, number>();

  record(kind: AttackKind, outcome: AttackOutcome, required: readonly AttackOutcome[]): void {
    const isExpected = includesOutcome(outcome, required);
    if (isExpected && outcome.code === ACCEPTED_OUTCOME.code) {
      this.withinAllowance += 1;
      return;
    }
    this.sent += 1;
    if (outcome.code === ACCEPTED_OUTCOME.code) this.accepted += 1;
    else addOne(this.byCode, outcome.code);
    if (isExpected) return;
    this.unexpected += 1;
    addOne(this.unexpectedResponses, `${kind}: ${outcome.status} ${outcome.code}`);
  }

  /** Reclassifies flood requests that were accepted above the rate limit as successful attacks. */
  recordOverLimit(kind: AttackKind, requests: number): void {
    this.withinAllowance -= requests;
    this.sent += requests;
    this.accepted += requests;
    this.unexpected += requests;
    this.unexpectedResponses.set(`${kind}: beyond its limit`, requests);
  }
}

function addOne(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
