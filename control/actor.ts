import { ROLES, type Role } from '../core/roles.ts';
import { refuse, type Refusal } from './outcome.ts';

export type { Role };

/** Who asks for something, and what that one may see and do. */
export interface Actor {
  /** An account by its public handle, a machine token or a device by its id, or the platform itself. */
  readonly name: `operator:${string}` | `token:${string}` | `device:${string}` | 'system';
  readonly via: 'cli' | 'api' | 'worker';
  /** The address of a client, or the host of a command line; null for the platform itself. */
  readonly from: string | null;
  readonly role: Role;
  /** Where the devices stand that it sees: null for everywhere, and an empty list for nowhere. */
  readonly zones: readonly string[] | null;
}

/** Who sits at the machine and knows where the database is may do everything. */
export function createLocalOperator(handle: string, host: string): Actor {
  return { name: `operator:${handle}`, via: 'cli', from: host, role: 'admin', zones: null };
}

/** What the platform does by itself, as its settings say. */
export const PLATFORM: Actor = { name: 'system', via: 'worker', from: null, role: 'admin', zones: null };

/** Whether somebody with this role has the rights of another one. */
export const mayDo = ({ role }: Pick<Actor, 'role'>, needed: Role): boolean =>
  ROLES.indexOf(role) >= ROLES.indexOf(needed);

/** Undefined when the actor's role allows it. */
export function refuseBelow(role: Role, actor: Pick<Actor, 'name' | 'role'>): Refusal | undefined {
  if (mayDo(actor, role)) return undefined;
  return refuse('forbidden', `this needs the role ${role}, and ${actor.name} is ${actor.role}`).error;
}

/** Undefined when the actor has access to all zones. */
export function refuseZoneLimited({ name, zones }: Pick<Actor, 'name' | 'zones'>): Refusal | undefined {
  if (zones === null) return undefined;
  return refuse('forbidden', `this needs access to all zones, which ${name} does not have: ask a global admin`).error;
}

/**
 * SQL that holds for devices that an actor may see.
 *
 * @param parameter with the actor's zones, such as `$1`
 * @param device alias of the table devices
 */
export function isSeenBy(parameter: string, device = 'd'): string {
  return `(${parameter}::text[] IS NULL OR EXISTS (
    SELECT 1 FROM zones own WHERE own.id = ANY(${parameter}::text[]) AND ST_Covers(own.area, ${device}.position::geometry)))`;
}
