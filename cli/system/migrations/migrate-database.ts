import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { WAITING_NOTICE } from '../../../platform/postgres/migration-retry.ts';
import { printLines, printNotice, printResult, type OutputOptions } from '../../output/print.ts';

/** Migrates the database at an explicit URL. Never falls back to the local platform's database. */
export async function migrateDatabase(databaseUrl: string | undefined, options: OutputOptions): Promise<void> {
  if (databaseUrl === undefined) {
    throw new CommandFailure(
      'DATABASE_URL is not set: it names the database to migrate. "npm start" and "telltale start" migrate by themselves.',
    );
  }
  const lines: string[] = [];
  await migrate(databaseUrl, (line) => {
    lines.push(line);
    if (options.json !== true) printLines(line.split('\n'));
    else if (line.startsWith(WAITING_NOTICE)) printNotice(line);
  });
  printResult(options, { log: lines }, ['The database is up to date.']);
}
