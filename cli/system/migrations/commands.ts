import type { Command } from 'commander';
import { PREVIOUS_TARGET, ROLLBACK_RELEASES } from '../../../platform/postgres/rollback-target.ts';
import { addCommand } from '../../command.ts';
import type { StoreOpener } from '../backup/stores.ts';
import type { RollbackOptions } from './roll-back.ts';

export function addMigrationCommands(program: Command, openStores: StoreOpener | undefined): void {
  const { release } = PREVIOUS_TARGET;
  addCommand(program, {
    usage: 'migrate',
    description: 'update the database at DATABASE_URL to this version, or roll an installation back',
    examples: ['migrate', `migrate --to ${release} --dry-run`, `migrate --to ${release}`],
  })
    .option('--to <release>', `roll a stopped installation back to ${ROLLBACK_RELEASES.join(' or ')}`)
    .option('--dry-run', 'with --to, only list what blocks the rollback and what it drops; works while running', false)
    .action(async (options: RollbackOptions) => {
      if (options.to !== undefined || options.dryRun)
        return await (await import('./roll-back.ts')).rollBack(options, openStores);
      const { readDatabaseUrl } = await import('../../stores/find-stores.ts');
      await (await import('./migrate-database.ts')).migrateDatabase(readDatabaseUrl(), options);
    });
}
