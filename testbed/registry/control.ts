import assert from 'node:assert/strict';
import { createLocalOperator, type Actor } from '../../control/actor.ts';
import type { RegistryWriteResult } from '../../control/change-registry.ts';
import type { Outcome, OperationError } from '../../control/outcome.ts';

export const ADMIN = createLocalOperator('ana', 'test');

/** Somebody who signed in with these rights. */
export function actorWith(rights: Pick<Actor, 'role' | 'zones'>): Actor {
  return { name: 'operator:bo', via: 'api', from: '192.0.2.7', ...rights };
}

/** What a change has answered; fails when it was refused. */
export function resultOf<T>(outcome: Outcome<RegistryWriteResult<T>>): T {
  return valueOf(outcome).result;
}

export function valueOf<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) assert.fail(`${outcome.error.code}: ${outcome.error.detail}`);
  return outcome.value;
}

export function refusalOf(outcome: Outcome<unknown>): OperationError {
  if (outcome.ok) assert.fail('it was not refused');
  return outcome.error;
}
