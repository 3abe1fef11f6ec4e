import { z } from 'zod';
import { SERVICES } from '../../../contracts/services.ts';
import { createSignInLink, type SignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { createWelcomeLink } from '../../../control/identity/accounts/welcome.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { localOperator } from '../../operator.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { loadRunning } from '../../stores/find-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { commandEnvironment } from '../../terminal.ts';
import { withAccounts } from './account-stores.ts';

const settings = {
  TELLTALE_API_PUBLIC_URL: z.url().optional(),
  TELLTALE_API_PORT: z.string().default(String(SERVICES.api.port)),
};

/** Where people reach the console. */
export async function findConsole(): Promise<string> {
  const shape = { shape: settings, foreignPrefixes: ['TELLTALE_'] };
  const { TELLTALE_API_PUBLIC_URL: publicUrl, TELLTALE_API_PORT: port } = loadConfig(shape, commandEnvironment());
  const running = await loadRunning();
  return publicUrl ?? running?.public_url ?? running?.console_url ?? `http://127.0.0.1:${port}`;
}

/** The code stands behind the `#`, which browsers send to nobody. */
export function formatLink(console: string, { code }: SignInLink): string {
  return `${new URL('/', console).href}#welcome=${code}`;
}

export async function printSignInLink(
  handle: string | undefined,
  options: OutputOptions,
  method: 'link' | 'reset' = 'link',
): Promise<void> {
  const console = await findConsole();
  await withAccounts(async (stores) => {
    const made = await (handle === undefined
      ? createWelcomeLink(stores, localOperator())
      : createSignInLink(stores, localOperator(), handle, { method }));
    const link = takeOutcome(made);
    const { handle: whose, expires_at } = link;
    tellResult(options, { handle: whose, expires_at, link: formatLink(console, link) }, [formatLink(console, link)]);
  });
}
