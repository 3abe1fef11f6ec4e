import type { z } from 'zod';
import { callApi } from './api.ts';
import { useResource, type AsyncResource } from './use-resource.ts';

/**
 * Loads an API path as the signed-in user, and polls it if given an interval.
 * @param path undefined disables loading
 */
export function useApi<Schema extends z.ZodType>(
  schema: Schema,
  path: string | undefined,
  intervalMs?: number,
): AsyncResource<z.output<Schema>> {
  return useResource(path, (signal) => callApi(schema, path ?? '', { signal }), intervalMs);
}
