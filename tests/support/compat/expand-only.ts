import { splitMigration } from '../../../platform/postgres/migration-files.ts';

/** The previous release reads or writes these tables' columns by position. */
const POSITIONAL_TABLE = /^(readings(_\w+)?|chunks(_\w+)?|chunk_ranges|packed_\w+|track_record)$/;
const COMMENT_OR_STRING = /--.*|\/\*[^]*?\*\/|'[^']*'|(\$\w*\$)[^]*?\1/g;
const INNERMOST_PARENTHESES = /\([^()]*\)/g;
const NEW_OBJECT =
  /^(CREATE TABLE [a-z_\d]+ \[\]|CREATE (UNIQUE )?INDEX [a-z_\d]+ ON |CREATE VIEW [a-z_\d]+ |COMMENT ON )/;
/** Makes workers project rows again, as any change does. It needs no undoing. */
const NEW_REGISTRY_VERSION =
  /^UPDATE (registry_state SET version = version \+ 1|\w+ SET registry_version = \[\]) WHERE /;
/** Without a CHECK, a table still accepts whatever the previous release writes. Its statements may need any other constraint. */
const DROPPED_CHECK = /^DROP CONSTRAINT [a-z_\d]+_check$/;

/** Splits SQL into statements, without comments and strings, and with `[]` for whatever is in parentheses. */
function outlineStatements(sql: string): string[] {
  let outline = sql.replaceAll(COMMENT_OR_STRING, ' ');
  while (outline.search(INNERMOST_PARENTHESES) >= 0) outline = outline.replaceAll(INNERMOST_PARENTHESES, ' [] ');
  return outline
    .split(';')
    .map((statement) => statement.replaceAll(/\s+/g, ' ').trim())
    .filter((statement) => statement !== '');
}

function checkAlteration(table: string, action: string): string[] {
  if (action.startsWith('ADD CONSTRAINT ') || DROPPED_CHECK.test(action)) return [];
  if (!action.startsWith('ADD COLUMN ')) return [`does not only expand: ${table} ${action}`];
  if (POSITIONAL_TABLE.test(table)) return [`the previous release uses the columns of ${table} by position`];
  if (/\b(NOT NULL|PRIMARY KEY)\b/i.test(action) && !/\bDEFAULT\b/i.test(action)) return [`needs a default: ${action}`];
  return [];
}

function checkStatement(statement: string, newTables: readonly string[]): string[] {
  if (NEW_OBJECT.test(statement) || newTables.some((table) => statement.startsWith(`INSERT INTO ${table} `))) return [];
  const [, table, actions = ''] = /^ALTER TABLE ([a-z_\d]+) (.*)/.exec(statement) ?? [];
  if (table === undefined)
    return [`is not a plain CREATE TABLE, CREATE INDEX, CREATE VIEW or ALTER TABLE: ${statement}`];
  return actions.split(',').flatMap((action) => checkAlteration(table, action.trim()));
}

/** Lists how a migration breaks the rules of "Change stored data" in CONTRIBUTING.md. */
export function findMigrationProblems(sql: string): string[] {
  const { up, down } = splitMigration(sql);
  const newTables = Array.from(up.matchAll(/CREATE TABLE (\w+)/g), ([, name = '']) => name);
  const changes = outlineStatements(up).filter((statement) => !NEW_REGISTRY_VERSION.test(statement));
  const problems = changes.flatMap((statement) => checkStatement(statement, newTables));
  const undoing = outlineStatements(down ?? '');
  if (!/^-- Up Migration$/m.test(up)) problems.push('has no up section');
  if (down === undefined || (undoing.length === 0 && changes.length > 0)) problems.push('has no down section');
  if (undoing.some((statement) => /\bCASCADE\b/i.test(statement))) problems.push("CASCADE would drop users' views");
  return problems;
}
