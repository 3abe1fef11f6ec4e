import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { parseEnrolmentToken, type EnrolmentToken } from '../../core/identity/enrolment-token.ts';
import { createProjector, projectNow } from './projecting.ts';
import { Registry, type EnrolmentTokenInput } from '../../testbed/registry/registry.ts';
import type { WorkerStores } from './worker-stores.ts';

/** Given out as the command line does; known to the services when this returns. @param ttlMs also in the past */
export async function giveToken(
  stores: WorkerStores,
  { ttlMs, ...changes }: EnrolmentTokenInput & { readonly ttlMs?: number } = {},
): Promise<EnrolmentToken> {
  const { text } = await new Registry(stores.database).makeEnrolmentToken(changes);
  const token = parseEnrolmentToken(text);
  assert.ok(token);
  if (ttlMs !== undefined) {
    await stores.database.query(
      `UPDATE enrolment_tokens SET expires_at = now() + $2 * interval '1 millisecond' WHERE hash = $1`,
      [createHash('sha256').update(token).digest(), ttlMs],
    );
  }
  await projectNow(stores, createProjector(stores));
  return token;
}
