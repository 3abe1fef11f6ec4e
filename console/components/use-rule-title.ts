import { rulesApi } from '../../contracts/api/endpoints/rules.ts';
import { useApi } from '../api/use-api.ts';

/** A rule's title. Its id stands in while it loads, and for a rule that is deleted or hidden from the user. */
export function useRuleTitle(id: string): string {
  return useApi(rulesApi.get, { params: { id } }).current()?.headline ?? id;
}
