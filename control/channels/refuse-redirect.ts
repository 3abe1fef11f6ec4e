import type { ChannelChange } from '../../contracts/operations/channels.ts';
import { refuse, type Outcome } from '../outcome.ts';
import type { ChannelConfiguration } from './stored-channel.ts';

/** Stored credentials are write-only, so they must not follow a channel to a new destination. */
export function refuseRedirect(stored: ChannelConfiguration, change: ChannelChange): Outcome<never> | undefined {
  if (stored.kind === 'email' && stored.password !== null && change.password === undefined) {
    const field = (['host', 'port', 'security'] as const).find(
      (name) => (change[name] ?? stored[name]) !== stored[name],
    );
    if (field !== undefined) return requireAgain('password', field);
  }
  if (stored.kind === 'webhook' && stored.token !== null && change.token === undefined) {
    if ((change.url ?? stored.url) !== stored.url) return requireAgain('token', 'url');
  }
  return undefined;
}

function requireAgain(secret: string, field: string): Outcome<never> {
  const detail = `is required when ${field} changes: enter it again`;
  return refuse('schema-invalid', `${secret} ${detail}`, [{ pointer: `/${secret}`, detail }]);
}
