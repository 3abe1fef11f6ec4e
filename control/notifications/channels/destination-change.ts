import { FIELD_POLICIES, type ChannelChange } from '../../../contracts/operations/channels.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { ChannelConfiguration } from './configuration.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Rejects a change of destination unless the credentials are entered again. They are write-only, and could otherwise be
 * sent to another host.
 */
export function rejectDestinationChange(
  configuration: ChannelConfiguration,
  change: ChannelChange,
): Outcome<never> | undefined {
  const { credentials, destination } = FIELD_POLICIES[configuration.kind];
  const [stored, given]: readonly [Fields, Fields] = [configuration, change];
  const changed = destination.find((field) => given[field] !== undefined && given[field] !== (stored[field] ?? null));
  const missing = credentials.find((field) => (stored[field] ?? null) !== null && given[field] === undefined);
  if (changed === undefined || missing === undefined) return undefined;
  const detail = `is required when ${changed} changes: enter it again`;
  return rejectWith('schema-invalid', `${missing} ${detail}`, [{ pointer: `/${missing}`, detail }]);
}
