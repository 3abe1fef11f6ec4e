import type { Pool } from 'pg';

/** SQL expression for the name of the API token in an author column; null if the author is not a token. */
export const tokenNameSql = (column: string): string =>
  `(SELECT token.name FROM machine_tokens token WHERE token.id = substring(${column} FROM '^(?:operator:)?token:(.+)$'))`;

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
