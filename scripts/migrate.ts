import { migrateDatabase } from '../cli/system/migrations/migrate-database.ts';
import { readDatabaseUrl } from '../cli/stores/find-stores.ts';
import { runMain } from '../runtime/process/failure.ts';

/** `npm run migrate`: the same as `telltale migrate`. */
await runMain(async () => {
  await migrateDatabase(readDatabaseUrl(), {});
  return 0;
});
