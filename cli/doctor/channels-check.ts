import type { Pool } from 'pg';
import { IS_FAILING } from '../../control/channels/channel-scope.ts';
import { ok, problem, warning, type Finding } from './finding.ts';

/** A notifier takes what is due within a second. */
const TAKEN_WITHIN_S = 60;

/** Whether people are reached; nothing where nobody has added a channel. */
export async function checkChannels(database: Pool): Promise<readonly Finding[]> {
  const { rows } = await database.query<{ id: string; failure: string | null; needs_review: boolean; untaken: number }>(
    `SELECT id, needs_review, CASE WHEN failing_since IS NOT NULL THEN failure END AS failure,
       (SELECT count(*)::int FROM deliveries WHERE state = 'waiting' AND queued_at IS NULL
          AND due_at < now() - ${TAKEN_WITHIN_S} * interval '1 second') AS untaken
     FROM channels c WHERE NOT disabled OR (${IS_FAILING}) ORDER BY id`,
  );
  const [first] = rows;
  if (first === undefined) return [];
  const failing = rows.filter(({ failure }) => failure !== null);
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
    ...failing.map(({ id, failure }) =>
      problem(
        'channels',
        `the channel ${id} delivers nothing: ${failure ?? ''}`,
        `correct it with "telltale channels set ${id} <file>"`,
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
      ? [ok('channels', `people are reached by ${rows.length} channels`)]
      : []),
  ];
}
