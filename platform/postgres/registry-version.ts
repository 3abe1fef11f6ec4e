import type { PoolClient } from 'pg';

/**
 * Like `bumpRegistryVersion`, for changes to device permissions: messages authorised under an older trust version are
 * checked again.
 */
export async function bumpPermissionsVersion(client: PoolClient): Promise<string> {
  const version = await bumpRegistryVersion(client);
  await client.query('UPDATE registry_state SET trust_version = version');
  return version;
}

/**
 * Increments the registry version and returns it, to be written to every changed row. Holds a row lock until the
 * transaction ends, so that versions become visible in order.
 */
export async function bumpRegistryVersion(client: PoolClient): Promise<string> {
  const { rows } = await client.query<{ version: string }>(
    'UPDATE registry_state SET version = version + 1 RETURNING version::text',
  );
  const version = rows[0]?.version;
  if (version === undefined) throw new Error('the table registry_state is empty; apply the migrations');
  return version;
}

/** Blocks other registry changes until the transaction ends, and returns the current registry version. */
export async function lockRegistry(client: PoolClient): Promise<string> {
  const { rows } = await client.query<{ version: string }>('SELECT version::text FROM registry_state FOR UPDATE');
  const version = rows[0]?.version;
  if (version === undefined) throw new Error('the table registry_state is empty; apply the migrations');
  return version;
}
