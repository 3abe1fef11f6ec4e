import type { z } from 'zod';
import { signInWaysSchema } from '../../contracts/api/sessions.ts';
import { request } from './request.ts';
import { useResource } from './use-resource.ts';

/** Undefined until the API has responded. */
export function useSignInWays(): z.output<typeof signInWaysSchema> | undefined {
  return useResource('ways', async (signal) => (await request(signInWaysSchema, '/v1/sessions/ways', { signal })).data)
    .data.value;
}
