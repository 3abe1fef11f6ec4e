import type { PoolClient } from 'pg';
import { successResult } from '../core/result.ts';
import { bumpRegistryVersion, bumpPermissionsVersion } from '../platform/postgres/registry-version.ts';
import type { Actor, Role } from './actor.ts';
import { changeWithAudit, type AuditedChange } from './change-with-audit.ts';
import type { Outcome } from './outcome.ts';
import type { DatabaseStore } from './stores.ts';

export interface RegistryWriteResult<T> {
  readonly result: T;
  /** The change is live once the Redis projection reaches this version; see projection.ts. */
  readonly registryVersion: string;
}

export interface RegistryChangeOptions {
  readonly needs: Role;
  /** True if the change revokes access from devices, so that earlier authorisation decisions must be checked again. */
  readonly revokesAccess?: boolean;
}

/**
 * Runs `change` like `changeWithAudit`, but under the registry lock, so that everything it reads stays valid until the
 * commit. All registry changes go through this function.
 * @param change receives the registry version to write on every row that it touches
 */
export async function changeRegistry<T>(
  { database }: DatabaseStore,
  actor: Actor,
  { needs, revokesAccess = false }: RegistryChangeOptions,
  change: (client: PoolClient, version: string) => Promise<Outcome<AuditedChange<T>>>,
): Promise<Outcome<RegistryWriteResult<T>>> {
  return await changeWithAudit(database, actor, needs, async (client) => {
    const registryVersion = await (revokesAccess ? bumpPermissionsVersion(client) : bumpRegistryVersion(client));
    const changed = await change(client, registryVersion);
    if (!changed.ok) return changed;
    const { result, audit } = changed.value;
    return successResult({ result: { result, registryVersion }, audit });
  });
}
