import type { PoolClient } from 'pg';
import { errorOutcome, fieldErrorOutcome, type Outcome, type OperationError } from '../../outcome.ts';
import type { AccountRecord } from './stored-account.ts';
import type { Actor } from '../../actor.ts';
import { coversZones } from '../../zone-scope.ts';

export interface AccountPermissions {
  readonly role: AccountRecord['role'];
  readonly zones: readonly string[] | null;
  readonly disabled: boolean;
}

export const permissionsOf = ({ role, zones, disabled }: AccountRecord): AccountPermissions => ({
  role,
  zones: zones?.map(({ id }) => id) ?? null,
  disabled,
});

/** Prevents a lockout: at least one enabled global admin must remain. */
export async function checkGlobalAdminRemains(client: PoolClient): Promise<Outcome<undefined>> {
  const { rowCount } = await client.query(
    `SELECT FROM accounts WHERE role = 'admin' AND zones IS NULL AND NOT disabled LIMIT 1`,
  );
  if (rowCount !== 0) return { ok: true, value: undefined };
  return errorOutcome('last-admin', 'at least one admin has to remain: make another account an admin first');
}

export async function checkZonesExist(
  client: PoolClient,
  zones: readonly string[] | null | undefined,
): Promise<Outcome<undefined>> {
  const { rows } = await client.query<{ id: string }>(
    'SELECT id FROM unnest($1::text[]) AS given (id) WHERE NOT EXISTS (SELECT FROM zones z WHERE z.id = given.id)',
    [zones ?? []],
  );
  if (rows.length === 0) return { ok: true, value: undefined };
  const detail = `there is no zone ${rows.map(({ id }) => id).join(', ')}`;
  return errorOutcome('schema-invalid', detail, [{ pointer: '/zones', detail }]);
}

/** Saving a route must never widen the access of somebody who can make changes. */
export function checkMayFollowRoutes(role: AccountRecord['role'], hasOwnZones: boolean): Outcome<undefined> {
  if (role !== 'viewer') return fieldErrorOutcome('follows_routes', 'is only for viewers: choose the zones instead');
  if (hasOwnZones) return fieldErrorOutcome('follows_routes', 'cannot be combined with zones');
  return { ok: true, value: undefined };
}

/** A zone-limited actor may grant access only to a subset of their own zones. */
export function checkZonesGrantable(
  { name, zones: own }: Actor,
  zones: readonly string[] | null,
): OperationError | undefined {
  if (coversZones(own, zones)) return undefined;
  return errorOutcome('forbidden', `this is outside the zones of ${name}`).error;
}
