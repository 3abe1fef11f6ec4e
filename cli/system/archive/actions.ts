import { loadArchiveUsage, restoreArchivedPeriod } from '../../../control/system/archive/restore-period.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { probeArchive } from '../../../platform/postgres/archive-catalogue.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { parseDay } from '../../options/parse-day.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { formatBytes, isoDay } from '../retention/format-size.ts';

export interface RestoreOptions extends OutputOptions {
  readonly from?: string;
  readonly to?: string;
  readonly keepDays: string;
  readonly yes: boolean;
}

export async function showArchiveStatus(options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const usage = await loadArchiveUsage({ database });
    const held = `${usage.readings} readings in ${formatBytes(usage.bytes)}, from ${usage.first_day} to ${usage.last_day}`;
    await probeArchive(database, {});
    printResult(options, usage, [usage.days === 0 ? 'nothing is archived' : `the archive holds ${held}`]);
  });
}

export async function restoreFromArchive(options: RestoreOptions): Promise<void> {
  const period = {
    fromMs: options.from === undefined ? -Infinity : parseDay('--from', options.from),
    toMs: options.to === undefined ? Infinity : parseDay('--to', options.to) + DAY_MS,
  };
  if (period.fromMs >= period.toMs) throw new UsageFailure('--from is after --to');
  if (!/^[1-9]\d{0,4}$/.test(options.keepDays)) throw new UsageFailure('--keep-days is a whole number from 1 to 99999');
  await withCommandStores(async (stores) => {
    const usage = await loadArchiveUsage(stores, period);
    if (usage.readings > 0 && !options.yes) {
      const what = `${usage.readings} readings (${formatBytes(usage.bytes)} in the archive)`;
      await confirmOrThrow(`move ${what} to the database?`, 'nothing is restored');
    }
    let readings = 0;
    {
      using progress = openProgressBar('readings', usage.readings);
      for await (const restored of restoreArchivedPeriod(stores, period, Number(options.keepDays))) {
        readings += restored;
        await progress.advance(Math.min(readings, usage.readings));
      }
    }
    const keptUntil = isoDay(Date.now() + Number(options.keepDays) * DAY_MS);
    const done =
      readings === 0
        ? 'nothing of this period is archived'
        : `readings restored: ${readings}. The period stays in the database until ${keptUntil}`;
    printConfirmation(options, { readings, kept_until: keptUntil }, done);
  });
}
