import type { ServerOptions } from 'node:http';

/**
 * Options with which node:http answers 408 if a request has not fully arrived in time, at most a fifth late. By default it
 * checks only every 30 s, and a longer `headersTimeout` takes the place of `requestTimeout`.
 */
export function requestTimeoutOptions(timeoutMs: number): ServerOptions {
  return {
    requestTimeout: timeoutMs,
    headersTimeout: timeoutMs,
    connectionsCheckingInterval: Math.ceil(timeoutMs / 5),
  };
}
