import { dataFolderOf, readSettingsFile, settingsFilePath } from '../../../platform/config/settings-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { selectRows, type Queryable } from '../../../platform/postgres/catalog.ts';
import { listAppliedMigrations } from '../../../platform/postgres/copy-schema.ts';
import { findUnknownMigration } from '../../../platform/postgres/migration-files.ts';
import {
  isNewMigration,
  LAST_RELEASED_MIGRATION,
  ROLLBACK_RELEASE,
} from '../../../platform/postgres/rollback-target.ts';
import { commandEnvironment } from '../../terminal.ts';
import {
  ROLLBACK_BLOCKERS,
  ROLLBACK_LOSSES,
  ROLLBACK_UNKNOWN_SETTINGS,
  type RollbackCheck,
} from './rollback-checks.ts';

interface Blocker {
  readonly object: string;
  readonly remedy: string;
}

export interface RollbackPlan {
  /** The migrations to undo, newest first. */
  readonly migrations: readonly string[];
  readonly blockers: readonly Blocker[];
  readonly warnings: readonly string[];
}

/** Only reads, so it is safe beside running services. */
export async function planRollback(database: Queryable): Promise<RollbackPlan> {
  const applied = await requireKnownSchema(database);
  const findObjects = async ({ migration, sql }: RollbackCheck): Promise<readonly { object: string }[]> =>
    migration === undefined || applied.includes(migration) ? await selectRows(database, sql) : [];
  const blockers = findUnknownSettings();
  for (const check of ROLLBACK_BLOCKERS)
    for (const { object } of await findObjects(check)) blockers.push({ object, remedy: check.remedy });
  const warnings = [];
  for (const check of ROLLBACK_LOSSES)
    for (const { object } of await findObjects(check)) warnings.push(`the rollback drops ${object}`);
  return { migrations: applied.filter(isNewMigration).toReversed(), blockers, warnings };
}

function findUnknownSettings(): Blocker[] {
  const environment = commandEnvironment();
  const folder = dataFolderOf(environment);
  const saved = readSettingsFile(folder);
  return ROLLBACK_UNKNOWN_SETTINGS.flatMap((name) => [name, `${name}_FILE`])
    .filter((name) => saved[name] !== undefined || environment[name] !== undefined)
    .map((name) => {
      const place = saved[name] === undefined ? 'the environment' : settingsFilePath(folder);
      const remedy = `remove it from ${place}, because ${ROLLBACK_RELEASE} does not start with it`;
      return { object: `setting ${name}`, remedy };
    });
}

/** Returns the applied migrations. */
async function requireKnownSchema(database: Queryable): Promise<readonly string[]> {
  const missing = await selectRows(database, `SELECT WHERE to_regclass('schema_migrations') IS NULL`);
  if (missing.length > 0) throw new CommandFailure('the database has no Telltale tables: check DATABASE_URL');
  const applied = await listAppliedMigrations(database);
  const unknown = findUnknownMigration(applied);
  if (unknown !== undefined)
    throw new CommandFailure(
      `a newer Telltale has migrated the database (${unknown}): roll back with that version first`,
    );
  if (!applied.includes(LAST_RELEASED_MIGRATION))
    throw new CommandFailure(
      `the database is older than ${ROLLBACK_RELEASE}, so there is nothing to undo: upgrade it with that release's "telltale migrate"`,
    );
  return applied;
}
