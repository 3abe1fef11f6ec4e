import { ROLES, type Role } from '../core/roles.ts';
import { errorOutcome, type OperationError } from './outcome.ts';
import { deviceInAnyZoneSql } from './fleet/zones/device-in-zone.ts';

export type { Role };

export interface Actor {
  /** An account by username, an API token, device or gateway by id, or the platform itself. */
  readonly name: `operator:${string}` | `token:${string}` | `device:${string}` | `gateway:${string}` | 'system';
  readonly via: 'cli' | 'api' | 'worker';
  /** Client IP address, or host name for the CLI; null for the platform itself. */
  readonly from: string | null;
  readonly role: Role;
  /** Zones that the actor can access: null for all, an empty list for none. */
  readonly zones: readonly string[] | null;
  /** The language of warnings; English by default. */
  readonly language?: 'en' | 'es';
}

/** A CLI user with direct database access, and therefore a global admin. */
export function createLocalOperator(handle: string, host: string): Actor {
  return { name: `operator:${handle}`, via: 'cli', from: host, role: 'admin', zones: null };
}

export const SYSTEM_ACTOR: Actor = { name: 'system', via: 'worker', from: null, role: 'admin', zones: null };

export const hasRole = ({ role }: Pick<Actor, 'role'>, needed: Role): boolean =>
  ROLES.indexOf(role) >= ROLES.indexOf(needed);

/** Returns a `forbidden` error unless the actor has at least the given role. */
export function checkRole(role: Role, actor: Pick<Actor, 'name' | 'role'>): OperationError | undefined {
  if (hasRole(actor, role)) return undefined;
  return errorOutcome('forbidden', `this needs the role ${role}, and ${actor.name} is ${actor.role}`).error;
}

/** Returns a `forbidden` error unless the actor has access to all zones. */
export function checkAllZonesAccess({ name, zones }: Pick<Actor, 'name' | 'zones'>): OperationError | undefined {
  if (zones === null) return undefined;
  return errorOutcome('forbidden', `this needs access to all zones, which ${name} does not have: ask a global admin`)
    .error;
}

/**
 * SQL condition: the device is in one of the actor's zones.
 * @param parameter placeholder of the actor's zones, such as `$1`
 * @param device alias of the `devices` table, or of any row with a `position` and a `site`
 */
export function deviceVisibleSql(parameter: string, device = 'd'): string {
  return `(${parameter}::text[] IS NULL OR ${deviceInAnyZoneSql(parameter, device)})`;
}
