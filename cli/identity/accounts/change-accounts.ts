import { accountUpdateSchema, newAccountSchema, type AccountUpdate } from '../../../contracts/operations/account.ts';
import { addAccount as add } from '../../../control/identity/accounts/register-account.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { endAccountSessions } from '../../../control/security/traffic/open-sessions.ts';
import { parseInput } from '../../../control/outcome.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { withAccountStores } from './account-stores.ts';
import { resolveConsoleUrl, formatSignInLink } from './sign-in-link.ts';

export interface AccountOptions extends OutputOptions {
  readonly name?: string;
  readonly email?: string | false;
  readonly sso?: boolean;
  readonly role?: string;
  readonly language?: string;
  readonly zone?: readonly string[];
  readonly everywhere?: boolean;
  readonly followRoutes?: true;
  /** False if `--no-second-factor` was given. */
  readonly secondFactor?: boolean;
}

const OPTION_NAMES = { handle: '', zones: '--zone', follows_routes: '--follow-routes' };

function readAccountFields({
  name,
  email,
  role,
  language,
  zone,
  everywhere = false,
  followRoutes,
  secondFactor = true,
  sso = true,
}: AccountOptions): object {
  if (everywhere && zone !== undefined) throw new UsageFailure('--everywhere and --zone cannot be used together');
  const fields = {
    name,
    email: email === false ? null : email,
    role,
    language,
    zones: everywhere ? null : zone,
    follows_routes: followRoutes,
    ...(!sso && { sso: false }),
    ...(!secondFactor && { second_factor: false }),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Creates an account and prints only its sign-in link on stdout. */
export async function addAccount(handle: string, options: AccountOptions): Promise<void> {
  const account = unwrapOutcome(parseInput(newAccountSchema, { handle, ...readAccountFields(options) }), OPTION_NAMES);
  const consoleUrl = await resolveConsoleUrl();
  await withAccountStores(async (stores) => {
    const added = unwrapOutcome(await add(stores, localOperator(), account), OPTION_NAMES);
    const link = unwrapOutcome(await createSignInLink(stores, localOperator(), handle));
    printResult(options, { account: added, link: formatSignInLink(consoleUrl, link) }, [
      formatSignInLink(consoleUrl, link),
    ]);
  });
}

export async function runUpdateAccount(handle: string, options: AccountOptions): Promise<void> {
  const change = unwrapOutcome(parseInput(accountUpdateSchema, readAccountFields(options)), OPTION_NAMES);
  if (Object.keys(change).length === 0)
    throw new UsageFailure('nothing to change: pass an option such as --role operator');
  await apply(handle, change, options, `${handle} is updated`);
}

export async function setAccountDisabled(handle: string, disabled: boolean, options: OutputOptions): Promise<void> {
  await apply(handle, { disabled }, options, `${handle} is ${disabled ? 'disabled' : 'enabled'}`);
}

export async function signOut(handle: string, options: OutputOptions): Promise<void> {
  await withAccountStores(async (stores) => {
    const { length: ended } = unwrapOutcome(await endAccountSessions(stores, localOperator(), handle));
    printConfirmation(options, { ended }, `${handle} is signed out; sessions revoked: ${ended}`);
  });
}

async function apply(handle: string, change: AccountUpdate, options: OutputOptions, line: string): Promise<void> {
  await withAccountStores(async (stores) => {
    const account = unwrapOutcome(await changeAccount(stores, localOperator(), handle, change), OPTION_NAMES);
    printConfirmation(options, { account }, line);
  });
}
