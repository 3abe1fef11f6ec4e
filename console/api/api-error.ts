import type { ApiProblem } from '../../contracts/api/problems.ts';

/** What the API has against a request; without a problem it did not answer. */
export class ApiError extends Error {
  readonly problem: ApiProblem | undefined;

  constructor(problem: ApiProblem | undefined) {
    super(problem?.detail ?? problem?.title ?? 'no answer');
    this.problem = problem;
  }

  get status(): number | undefined {
    return this.problem?.status;
  }
}

/** When an API that could not answer now wants to be asked again; Infinity for all other failures. */
export function retryAfterMs(error: unknown): number {
  const seconds = error instanceof ApiError && error.status === 503 ? error.problem?.retry_after_s : undefined;
  return 1000 * (seconds ?? Infinity);
}

/** Whoever asked has gone to another page. */
export function isGone(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'AbortError';
}
