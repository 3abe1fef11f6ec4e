import type { ApiProblem } from '../../contracts/api/problems.ts';

/** A failed API request. `problem` is undefined if no response arrived. */
export class ApiError extends Error {
  readonly problem: ApiProblem | undefined;

  constructor(problem: ApiProblem | undefined) {
    super(problem?.detail ?? problem?.title ?? 'no response');
    this.problem = problem;
  }

  get status(): number | undefined {
    return this.problem?.status;
  }
}

/** The retry delay of a 503 response, in milliseconds; Infinity for any other error. */
export function retryAfterMs(error: unknown): number {
  const seconds = error instanceof ApiError && error.status === 503 ? error.problem?.retry_after_s : undefined;
  return 1000 * (seconds ?? Infinity);
}

export function isAbortError(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'AbortError';
}
