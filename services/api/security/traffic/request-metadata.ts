import type { FastifyRequest } from 'fastify';
import type { RateLimitStatus } from '../../../../core/limits/rate-limit-status.ts';

/** Per-request data collected for the response headers and the request log. */
export interface RequestMetadata {
  /**
   * Client address (the /64 for IPv6); null if unknown. Captured early, because the socket may close before logging.
   */
  source?: string | null;
  /** `operator:<handle>` or `token:<id>`. */
  who?: string;
  /** The account of a failed sign-in; empty if the account does not exist. */
  tried?: string;
  failedMethod?: 'password' | 'code' | 'link';
  /** The 401 is the first step of HTTP Digest, which clients repeat for every request. */
  isChallenge?: boolean;
  /** This 429 must not lead to a block, which would also stop the caller from acknowledging alerts. */
  isOverRoleLimit?: boolean;
  rateLimit?: RateLimitStatus;
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Use `getRequestMetadata`. */
    metadata?: RequestMetadata;
  }
}

export function getRequestMetadata(request: FastifyRequest): RequestMetadata {
  return (request.metadata ??= {});
}
