import type { AccessPolicy, Endpoint } from '../../contracts/api/endpoint.ts';
import { roleSchema, type Role } from '../../contracts/api/sessions.ts';
import { currentUser } from './session.ts';

/**
 * Whether the signed-in account has at least this role. The API enforces roles; the console only hides forbidden
 * actions.
 */
export const hasRole = (role: Role): boolean =>
  roleSchema.options.indexOf(currentUser.value?.role ?? 'viewer') >= roleSchema.options.indexOf(role);

/** Whether the signed-in account has at least this role and is not limited to zones. */
export const hasGlobalRole = (role: Role): boolean => hasRole(role) && currentUser.value?.zones === null;

/** Whether the API lets the signed-in account call this endpoint. An operation can still refuse a particular object. */
export function mayCall({ access }: Endpoint<AccessPolicy>): boolean {
  return access.scope === 'global' ? hasGlobalRole(access.needs) : hasRole(access.needs);
}
