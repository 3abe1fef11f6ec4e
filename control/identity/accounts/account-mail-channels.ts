import { IS_SHARED_EMAIL_CHANNEL } from '../../notifications/channels/channel-scope.ts';
import type { DatabaseStore } from '../../stores.ts';

/** SQL condition for the channels that may carry sign-in and confirmation links. */
export const SENDS_ACCOUNT_EMAIL = `${IS_SHARED_EMAIL_CHANNEL} AND NOT needs_review`;

export async function canSendAccountEmail({ database }: DatabaseStore): Promise<boolean> {
  const { rowCount } = await database.query(`SELECT FROM channels WHERE ${SENDS_ACCOUNT_EMAIL} LIMIT 1`);
  return rowCount !== 0;
}
