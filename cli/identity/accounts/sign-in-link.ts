import { z } from 'zod';
import { SERVICES } from '../../../contracts/services.ts';
import { createSignInLink, type SignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { createFirstAdminSignInLink } from '../../../control/identity/accounts/welcome.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { localOperator } from '../../operator.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { findLocalRuntimeInfo } from '../../stores/find-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { commandEnvironment } from '../../terminal.ts';
import { withAccountStores } from './account-stores.ts';

const settings = {
  TELLTALE_API_PUBLIC_URL: z.url().optional(),
  TELLTALE_API_PORT: z.string().default(String(SERVICES.api.port)),
};

/** Returns the console's public URL, falling back to its local address. */
export async function resolveConsoleUrl(): Promise<string> {
  const shape = { shape: settings, foreignPrefixes: ['TELLTALE_'] };
  const { TELLTALE_API_PUBLIC_URL: publicUrl, TELLTALE_API_PORT: port } = loadConfig(shape, commandEnvironment());
  const running = await findLocalRuntimeInfo();
  return publicUrl ?? running?.public_url ?? running?.console_url ?? `http://127.0.0.1:${port}`;
}

/** The code goes in the URL fragment, which browsers do not send to servers. */
export function formatSignInLink(consoleUrl: string, { code }: SignInLink): string {
  return `${new URL('/', consoleUrl).href}#welcome=${code}`;
}

export async function printSignInLink(
  handle: string | undefined,
  options: OutputOptions,
  method: 'link' | 'reset' = 'link',
): Promise<void> {
  const consoleUrl = await resolveConsoleUrl();
  await withAccountStores(async (stores) => {
    const created = await (handle === undefined
      ? createFirstAdminSignInLink(stores, localOperator())
      : createSignInLink(stores, localOperator(), handle, { method }));
    const link = unwrapOutcome(created);
    const { handle: username, expires_at } = link;
    printResult(options, { handle: username, expires_at, link: formatSignInLink(consoleUrl, link) }, [
      formatSignInLink(consoleUrl, link),
    ]);
  });
}
