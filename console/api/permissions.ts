import { roleSchema, type Role } from '../../contracts/api/sessions.ts';
import { me } from './session.ts';

/** Whether the signed-in account has at least this role. The API enforces it; the console only hides what would be refused. */
export const hasRole = (role: Role): boolean =>
  roleSchema.options.indexOf(me.value?.role ?? 'viewer') >= roleSchema.options.indexOf(role);

/** The same, in all zones. */
export const hasGlobalRole = (role: Role): boolean => hasRole(role) && me.value?.zones === null;
