import { accountChangeSchema, newAccountSchema, type AccountChange } from '../../../contracts/operations/account.ts';
import { addAccount as add } from '../../../control/identity/accounts/add-account.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { endAccountSessions } from '../../../control/security/traffic/end-sessions-of.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { withAccounts } from './account-stores.ts';
import { findConsole, formatLink } from './sign-in-link.ts';

export interface AccountOptions extends OutputOptions {
  readonly name?: string;
  readonly email?: string | false;
  readonly sso?: boolean;
  readonly role?: string;
  readonly zone?: readonly string[];
  readonly everywhere?: boolean;
  /** False for whoever has lost it. */
  readonly secondFactor?: boolean;
}

const NAMES = { handle: '', zones: '--zone' };

function readMembers({
  name,
  email,
  role,
  zone,
  everywhere = false,
  secondFactor = true,
  sso = true,
}: AccountOptions): object {
  if (everywhere && zone !== undefined) throw new UsageFailure('give --everywhere or --zone, not both');
  const members = {
    ...{ name, email: email === false ? null : email, role, zones: everywhere ? null : zone },
    ...(!sso && { sso: false }),
    ...(!secondFactor && { second_factor: false }),
  };
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined));
}

/** The link alone is on standard output. */
export async function addAccount(handle: string, options: AccountOptions): Promise<void> {
  const account = takeOutcome(parseInput(newAccountSchema, { handle, ...readMembers(options) }), NAMES);
  const console = await findConsole();
  await withAccounts(async (stores) => {
    const added = takeOutcome(await add(stores, localOperator(), account), NAMES);
    const link = takeOutcome(await createSignInLink(stores, localOperator(), handle));
    tellResult(options, { account: added, link: formatLink(console, link) }, [formatLink(console, link)]);
  });
}

export async function setAccount(handle: string, options: AccountOptions): Promise<void> {
  const change = takeOutcome(parseInput(accountChangeSchema, readMembers(options)), NAMES);
  if (Object.keys(change).length === 0) throw new UsageFailure('say what to change, such as --role operator');
  await apply(handle, change, options, `${handle} is changed`);
}

export async function switchAccount(handle: string, disabled: boolean, options: OutputOptions): Promise<void> {
  await apply(handle, { disabled }, options, `${handle} is ${disabled ? 'disabled' : 'enabled'}`);
}

export async function signOut(handle: string, options: OutputOptions): Promise<void> {
  await withAccounts(async (stores) => {
    const { length: ended } = takeOutcome(await endAccountSessions(stores, localOperator(), handle));
    tellDone(options, { ended }, `${handle} is signed out: sessions ended: ${ended}`);
  });
}

async function apply(handle: string, change: AccountChange, options: OutputOptions, line: string): Promise<void> {
  await withAccounts(async (stores) => {
    const account = takeOutcome(await changeAccount(stores, localOperator(), handle, change), NAMES);
    tellDone(options, { account }, line);
  });
}
