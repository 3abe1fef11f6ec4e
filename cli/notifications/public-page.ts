import { pageSettingsChangeSchema, type PageSettingsInForce } from '../../contracts/residents/settings.ts';
import { parseInput } from '../../control/outcome.ts';
import { changePageSettings, publishPageSettings } from '../../control/residents/settings.ts';
import type { Stores } from '../../control/stores.ts';
import { localOperator } from '../operator.ts';
import { printNotice, printResult, type OutputOptions } from '../output/print.ts';
import { requireRedisUrl } from '../stores/find-stores.ts';
import { withCommandStores, withRedis } from '../stores/with-stores.ts';
import { unwrapOutcome } from '../unwrap-outcome.ts';

export type PublicPageOptions = OutputOptions &
  Partial<
    Record<
      'name' | 'contact' | 'instructions' | 'language' | 'timeZone' | 'temperatureUnit' | 'ntfyUrl' | 'telegramUrl',
      string
    >
  >;

const MODES = { on: 'on', demo: 'off, but it shows the demo', off: 'off' } as const;

const WHEN_ON =
  'It is at /public on the console\'s address. Run "telltale doctor" to check that earthquakes would be detected.';

async function withStores(use: (stores: Stores) => Promise<void>): Promise<void> {
  const redisUrl = await requireRedisUrl();
  await withCommandStores(({ database }) => withRedis(redisUrl, (redis) => use({ database, redis })));
}

export async function runShowPublicPage(options: OutputOptions): Promise<void> {
  await withStores(async (stores) => print(options, await publishPageSettings(stores)));
}

export async function runChangePublicPage(options: PublicPageOptions, enabled?: boolean): Promise<void> {
  const { name, contact, instructions, language, timeZone, ntfyUrl, telegramUrl } = options;
  const nullIfEmpty = (text: string | undefined) => (text === '' ? null : text);
  const given = { enabled, name, contact, instructions, language, time_zone: timeZone };
  const change = unwrapOutcome(
    parseInput(pageSettingsChangeSchema, {
      ...given,
      temperature_unit: nullIfEmpty(options.temperatureUnit),
      ntfy_url: nullIfEmpty(ntfyUrl),
      telegram_url: nullIfEmpty(telegramUrl),
    }),
  );
  await withStores(async (stores) => {
    unwrapOutcome(await changePageSettings(stores, localOperator(), change));
    if (enabled === undefined && options.json !== true) printNotice('The settings are saved.');
    print(options, await publishPageSettings(stores));
  });
}

function print(options: OutputOptions, settings: PageSettingsInForce): void {
  const { mode, forced, enabled: _enabled, ...town } = settings;
  printResult(options, settings, [
    `The public page is ${MODES[mode]}${forced ? ', and stays on while TELLTALE_API_PUBLIC_PAGE is true' : ''}.`,
    ...(mode === 'on' ? [WHEN_ON] : []),
    ...Object.entries(town).flatMap(([field, value]) =>
      value ? value.split('\n').map((line, index) => `  ${(index === 0 ? field : '').padEnd(18)}${line}`) : [],
    ),
  ]);
}
