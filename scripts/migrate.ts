import { existsSync } from 'node:fs';
import { migrateDatabase } from '../cli/system/migrations/migrate-database.ts';
import { explainFailure } from '../cli/explain-failure.ts';
import { readDatabaseUrl } from '../cli/stores/find-stores.ts';
import { CommandFailure, runMain } from '../runtime/process/failure.ts';

/** Includes a bare release, which is all that npm passes on of `npm run migrate --to 0.6.0`. That must not upgrade. */
const ROLLBACK_ARGUMENT = /^(--to\b|--dry-run$|v?\d+\.\d+)/;

// `npm run migrate`: the same as `telltale migrate`, except that an upgrade ignores its arguments. Every start runs it,
// so the command line is loaded only for a rollback.
if (!process.argv.slice(2).some((arg) => ROLLBACK_ARGUMENT.test(arg))) {
  await runMain(async () => {
    await migrateDatabase(readDatabaseUrl(), {}).catch((error: unknown) => {
      throw error instanceof CommandFailure ? error : new CommandFailure(explainFailure(error));
    });
    return 0;
  });
} else {
  // The Docker image has no embedded stores, and lacks the entry point that opens them.
  const withEmbeddedStores = new URL('backup.js', import.meta.url);
  const program = existsSync(withEmbeddedStores) ? withEmbeddedStores : new URL('../cli/main.js', import.meta.url);
  process.argv.splice(2, 0, 'migrate');
  await import(program.href);
}
