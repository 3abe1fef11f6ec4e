import type { Result } from '../../../core/result.ts';
import type { RequestArrival, RequestHeaders } from '../http-request.ts';
import type { HttpOutcome, RejectedOutcome } from '../outcome.ts';

export type BodyHandler = (arrival: RequestArrival, content: Uint8Array) => Promise<HttpOutcome>;

/** Handler for one path, which supports exactly one method. */
export interface HttpResource {
  readonly method: 'GET' | 'POST';
  readonly maxContentBytes: number;
  /** Validates the headers and returns the handler for the complete body. */
  readonly open: (headers: RequestHeaders) => Result<BodyHandler, RejectedOutcome>;
}

/** Returns undefined for an unknown path. */
export type ResourceRouter = (path: string) => HttpResource | undefined;
