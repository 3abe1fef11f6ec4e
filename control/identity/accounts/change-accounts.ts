import type { PoolClient } from 'pg';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { KnownAccount } from './stored-account.ts';

/** Columns that say what an account may do. */
export interface Rights {
  readonly role: KnownAccount['role'];
  readonly zones: readonly string[] | null;
  readonly disabled: boolean;
}

export const rightsOf = ({ role, zones, disabled }: KnownAccount): Rights => ({
  role,
  zones: zones?.map(({ id }) => id) ?? null,
  disabled,
});

/** Who nobody could let in again is not locked out: somebody stays who may do everything. */
export async function refuseWithoutAdmin(client: PoolClient): Promise<Outcome<undefined>> {
  const { rowCount } = await client.query(
    `SELECT FROM accounts WHERE role = 'admin' AND zones IS NULL AND NOT disabled LIMIT 1`,
  );
  if (rowCount !== 0) return { ok: true, value: undefined };
  return rejectWith('last-admin', 'at least one admin has to remain: make another account an admin first');
}

export async function refuseUnknownZones(
  client: PoolClient,
  zones: readonly string[] | null | undefined,
): Promise<Outcome<undefined>> {
  const { rows } = await client.query<{ id: string }>(
    'SELECT id FROM unnest($1::text[]) AS given (id) WHERE NOT EXISTS (SELECT FROM zones z WHERE z.id = given.id)',
    [zones ?? []],
  );
  if (rows.length === 0) return { ok: true, value: undefined };
  const detail = `there is no zone ${rows.map(({ id }) => id).join(', ')}`;
  return rejectWith('schema-invalid', detail, [{ pointer: '/zones', detail }]);
}
