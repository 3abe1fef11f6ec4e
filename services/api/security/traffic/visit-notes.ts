import type { FastifyRequest } from 'fastify';
import type { RateLimitStatus } from '../../../../core/limits/rate-limit-status.ts';

/** What is found out about a request while it is answered, for its headers and its line in the log. */
export interface VisitNotes {
  /** What the sender counts as; null when nobody knows. Once it is answered it may be gone. */
  source?: string | null;
  /** `operator:<handle>` or `token:<id>`. */
  who?: string;
  /** The account whose password was wrong; empty for one that there is not. */
  tried?: string;
  rateLimit?: RateLimitStatus;
}

const notes = new WeakMap<FastifyRequest, VisitNotes>();

export function notesOf(request: FastifyRequest): VisitNotes {
  const known = notes.get(request) ?? {};
  notes.set(request, known);
  return known;
}
