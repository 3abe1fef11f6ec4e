import { callApiWithEtag, type InputArgument, type JsonEndpoint } from './api.ts';
import type { ReplyOf, RequestInput } from './request.ts';
import { urlOf } from './url.ts';
import { useResource, type AsyncResource, type PollInterval } from './use-resource.ts';

type UseApiInput<Declared> = RequestInput<Declared> & {
  /** False disables loading. */
  readonly enabled?: boolean;
  readonly intervalMs?: PollInterval<ReplyOf<Declared>>;
};

/** Loads a GET endpoint as the signed-in user, again when its URL changes, and polls it if given an interval. */
export function useApi<Declared extends JsonEndpoint>(
  endpoint: Declared,
  ...[given]: InputArgument<UseApiInput<Declared>>
): AsyncResource<ReplyOf<Declared>> {
  const input = (given ?? {}) as UseApiInput<Declared>;
  return useResource(
    input.enabled === false ? undefined : urlOf(endpoint, input),
    async (signal) => (await callApiWithEtag(endpoint, { ...input, signal })).data,
    input.intervalMs,
  );
}
