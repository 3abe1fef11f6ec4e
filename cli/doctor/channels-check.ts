import type { Pool } from 'pg';
import { IS_FAILING } from '../../control/channels/channel-scope.ts';
import { ok, problem, warning, type Finding } from './finding.ts';

/** A notifier takes what is due within a second. */
const TAKEN_WITHIN_S = 60;

/** Reports failing channels and a stalled notifier. No findings if no channel is in use. */
export async function checkChannels(database: Pool): Promise<readonly Finding[]> {
  const { rows } = await database.query<{
    id: string;
    disabled: boolean;
    failure: string | null;
    needs_review: boolean;
    untaken: number;
  }>(
    `SELECT id, disabled, needs_review, CASE WHEN failing_since IS NOT NULL THEN failure END AS failure,
       (SELECT count(*)::int FROM deliveries WHERE state = 'waiting' AND queued_at IS NULL
          AND due_at < now() - ${TAKEN_WITHIN_S} * interval '1 second') AS untaken
     FROM channels c WHERE NOT disabled OR (${IS_FAILING}) ORDER BY id`,
  );
  const [first] = rows;
  if (first === undefined) return [];
  const failing = rows.filter(({ failure }) => failure !== null);
  const enabled = rows.filter(({ disabled }) => !disabled).length;
  return [
    ...(first.untaken > 0
      ? [
          problem(
            'channels',
            `${first.untaken} messages wait for a notifier`,
            'start one: node dist/services/notifier/main.js',
          ),
        ]
      : []),
    ...failing.map(({ id, disabled, failure }) =>
      problem(
        'channels',
        `the channel ${id} delivers nothing: ${failure ?? ''}`,
        disabled
          ? `fix the receiver, then run "telltale channels enable ${id}"`
          : `correct it with "telltale channels set ${id} <file>"`,
      ),
    ),
    ...rows
      .filter((row) => row.needs_review)
      .map(({ id }) =>
        warning(
          'channels',
          `a zone admin set the destination of the shared channel ${id}: it delivers alerts, but no sign-in links`,
          `check its destination and replace its credentials, then confirm it with {"zones": null} in "telltale channels set ${id} <file>"`,
        ),
      ),
    ...(first.untaken === 0 && failing.length === 0
      ? [ok('channels', `${enabled} ${enabled === 1 ? 'channel is' : 'channels are'} enabled, and none is failing`)]
      : []),
  ];
}
