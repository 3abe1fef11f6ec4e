import { newTokenSchema } from '../../../contracts/operations/tokens.ts';
import { parseInput } from '../../../control/outcome.ts';
import { addToken, revokeToken } from '../../../control/identity/tokens/change-tokens.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface MachineTokenOptions extends OutputOptions {
  readonly account: string;
  readonly scope: string;
  readonly zone?: readonly string[];
  readonly ttl?: string;
}

const NAMES = { name: 'the name', scopes: '--scope', zones: '--zone', expires_at: '--ttl' };

/** The token alone is on standard output: it is shown only here. */
export async function addMachineToken(name: string, options: MachineTokenOptions): Promise<void> {
  const { account, scope, zone, ttl } = options;
  const expiresAt = ttl === undefined ? null : new Date(Date.now() + parseDuration(ttl)).toISOString();
  const members = { name, account, scopes: [scope], zones: zone ?? null, expires_at: expiresAt };
  const input = takeOutcome(parseInput(newTokenSchema, members), NAMES);
  await withStores(async ({ database }) => {
    const added = takeOutcome(await addToken({ database }, localOperator(), input), NAMES);
    tellResult(options, added, [added.secret]);
  });
}

export async function revokeMachineToken(id: string, options: OutputOptions): Promise<void> {
  await withStores(async ({ database }) => {
    takeOutcome(await revokeToken({ database }, localOperator(), id));
    tellDone(options, { id, revoked: true }, `the token ${id} is revoked`);
  });
}
