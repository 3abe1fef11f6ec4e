import type { z } from 'zod';
import { sessionsApi } from '../../contracts/api/endpoints/sessions.ts';
import type { signInOptionsSchema } from '../../contracts/api/sessions.ts';
import { request } from './request.ts';
import { useResource } from './use-resource.ts';

/** The sign-in methods that the server offers; undefined while loading. */
export function useSignInMethods(): z.output<typeof signInOptionsSchema> | undefined {
  return useResource('ways', async (signal) => (await request(sessionsApi.listMethods, { signal })).data).data.value;
}
