import { existsSync } from 'node:fs';
import { migrateDatabase } from '../cli/system/migrations/migrate-database.ts';
import { readDatabaseUrl } from '../cli/stores/find-stores.ts';
import { runMain } from '../runtime/process/failure.ts';

// `npm run migrate`: the same as `telltale migrate`, except that an upgrade ignores --json. Every start runs it, so the
// command line is loaded only for other arguments.
if (process.argv.slice(2).every((arg) => arg === '--json')) {
  await runMain(async () => {
    await migrateDatabase(readDatabaseUrl(), {});
    return 0;
  });
} else {
  // The Docker image has no embedded stores, and lacks the entry point that opens them.
  const withEmbeddedStores = new URL('backup.js', import.meta.url);
  const program = existsSync(withEmbeddedStores) ? withEmbeddedStores : new URL('../cli/main.js', import.meta.url);
  process.argv.splice(2, 0, 'migrate');
  await import(program.href);
}
