import type { Pool } from 'pg';

/** SQL expression for the name of the API token in an author column; null if the author is not a token. */
export const tokenNameSql = (column: string): string =>
  `(SELECT token.name FROM machine_tokens token WHERE token.id = substring(${column} FROM '^(?:operator:)?token:(.+)$'))`;

/** SQL expression for the person behind an author column, such as `Ana Ruiz` or `Ana Ruiz (token Scripts)`; null if there is none. */
export const authorNameSql = (column: string): string =>
  `coalesce((SELECT account.name FROM accounts account WHERE 'operator:' || account.handle = ${column}),
    (SELECT account.name || ' (token ' || token.name || ')' FROM machine_tokens token
     JOIN accounts account ON account.id = token.account_id WHERE 'token:' || token.id = ${column}))`;

/** Maps each `token:<id>` among the actors to the token's name. Includes revoked tokens. */
export async function loadTokenNames(
  database: Pool,
  actors: readonly (string | null)[],
): Promise<ReadonlyMap<string | null, string>> {
  const { rows } = await database.query<{ actor: string; name: string }>(
    `SELECT 'token:' || id AS actor, name FROM machine_tokens WHERE 'token:' || id = ANY($1)`,
    [[...new Set(actors)]],
  );
  return new Map(rows.map(({ actor, name }) => [actor, name]));
}
