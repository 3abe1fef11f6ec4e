import { hasGlobalRole } from '../api/permissions.ts';

/** A gateway's name, linked for those who may open its page. */
export function GatewayLink({ id }: { readonly id: string }) {
  return hasGlobalRole('operator') ? <a href={`/gateways/${id}`}>{id}</a> : <>{id}</>;
}
