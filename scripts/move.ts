import { printResult, type OutputOptions } from '../cli/output/print.ts';
import { createProgram } from '../cli/program.ts';
import { runCommandLine } from '../cli/run-command-line.ts';
import { mergeSettingsFile } from '../platform/config/settings-file.ts';
import { parseStackSettings } from '../runtime/settings/settings.ts';
import { formatMoveSummary } from '../runtime/move/describe-move.ts';
import { moveInstallation } from '../runtime/move/move-installation.ts';
import { CommandFailure } from '../runtime/process/failure.ts';

async function move(options: OutputOptions): Promise<void> {
  const settings = parseStackSettings(mergeSettingsFile(process.env));
  const { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl, TELLTALE_DEV_DIR: folder } = settings;
  if (databaseUrl === undefined || redisUrl === undefined) {
    throw new CommandFailure(
      'set DATABASE_URL and REDIS_URL to the target servers: see docs/own-servers.md#move-from-npm-start',
    );
  }
  const target = { databaseUrl, redisUrl };
  const moved = await moveInstallation(settings, target);
  const result = { folder, rows: moved.rows, redis_keys: moved.redis?.keys ?? null };
  printResult(options, result, formatMoveSummary(moved, folder, target));
}

const program = createProgram();
program.commands.find((command) => command.name() === 'move')?.action(move);
process.exitCode = await runCommandLine(process.argv.slice(2), process, program);
