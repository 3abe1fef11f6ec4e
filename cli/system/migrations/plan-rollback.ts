import { dataFolderOf, readSettingsFile, settingsFilePath } from '../../../platform/config/settings-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { selectRows, type Queryable } from '../../../platform/postgres/catalog.ts';
import { listAppliedMigrations } from '../../../platform/postgres/copy-schema.ts';
import { findUnknownMigration } from '../../../platform/postgres/migration-files.ts';
import { lacksMigration, type RollbackTarget } from '../../../platform/postgres/rollback-target.ts';
import { commandEnvironment } from '../../terminal.ts';
import { checksUpTo, type RollbackCheck } from './rollback-checks.ts';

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
export async function planRollback(database: Queryable, target: RollbackTarget): Promise<RollbackPlan> {
  const applied = await requireKnownSchema(database, target);
  const checks = checksUpTo(target);
  const findObjects = async ({ migration, sql }: RollbackCheck): Promise<readonly { object: string }[]> =>
    migration === undefined || applied.includes(migration) ? await selectRows(database, sql) : [];
  const blockers = findUnknownSettings(target);
  for (const check of checks.flatMap((each) => each.blockers))
    for (const { object } of await findObjects(check)) blockers.push({ object, remedy: check.remedy });
  const warnings = [];
  for (const check of checks.flatMap((each) => each.losses))
    for (const { object } of await findObjects(check)) warnings.push(`the rollback drops ${object}`);
  const migrations = applied.filter((name) => lacksMigration(target, name)).toReversed();
  return { migrations, blockers, warnings };
}

function findUnknownSettings(target: RollbackTarget): Blocker[] {
  const environment = commandEnvironment();
  const folder = dataFolderOf(environment);
  const saved = readSettingsFile(folder);
  return checksUpTo(target)
    .flatMap(({ unknownSettings }) => unknownSettings)
    .flatMap((name) => [name, `${name}_FILE`])
    .filter((name) => saved[name] !== undefined || environment[name] !== undefined)
    .map((name) => {
      const place = saved[name] === undefined ? 'the environment' : settingsFilePath(folder);
      const remedy = `remove it from ${place}, because ${target.release} does not start with it`;
      return { object: `setting ${name}`, remedy };
    });
}

/** Returns the applied migrations. */
async function requireKnownSchema(database: Queryable, target: RollbackTarget): Promise<readonly string[]> {
  const missing = await selectRows(database, `SELECT WHERE to_regclass('schema_migrations') IS NULL`);
  if (missing.length > 0) throw new CommandFailure('the database has no Telltale tables: check DATABASE_URL');
  const applied = await listAppliedMigrations(database);
  const unknown = findUnknownMigration(applied);
  if (unknown !== undefined)
    throw new CommandFailure(
      `a newer Telltale has migrated the database (${unknown}): roll back with that version first`,
    );
  if (!applied.includes(target.lastMigration))
    throw new CommandFailure(
      `the database is older than ${target.release}, so there is nothing to undo: upgrade it with that release's "telltale migrate"`,
    );
  return applied;
}
