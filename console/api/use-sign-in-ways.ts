import type { z } from 'zod';
import { signInOptionsSchema } from '../../contracts/api/sessions.ts';
import { request } from './request.ts';
import { useResource } from './use-resource.ts';

/** Undefined until the API has responded. */
export function useSignInWays(): z.output<typeof signInOptionsSchema> | undefined {
  return useResource(
    'ways',
    async (signal) => (await request(signInOptionsSchema, '/v1/sessions/ways', { signal })).data,
  ).data.value;
}
