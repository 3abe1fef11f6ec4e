import { Command, Option } from 'commander';
import { z } from 'zod';
import { fleetOptions, parseOptions, ingestUrlSchema } from '../../firmware-sim/commands/option-values.ts';
import { UsageError } from '../../firmware-sim/usage-error.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';

const count = z
  .string()
  .regex(/^[1-9][0-9]{0,5}$/, 'must be a whole number from 1 to 999999')
  .transform(Number);

const ingestSchema = z.object({
  sensors: fleetOptions.devices.prefault('200'),
  seconds: z
    .string()
    .regex(/^[1-9][0-9]{0,3}$/, 'must be a whole number from 1 to 9999')
    .transform(Number)
    .prefault('20'),
  /** URL of a running platform with the fleet registered; a private platform is started if undefined. */
  url: ingestUrlSchema.optional(),
  /** Folder of the registered fleet, used with `url`. */
  fleet: fleetOptions.fleet,
  json: z.boolean().default(false),
});
export type IngestStressOptions = z.infer<typeof ingestSchema>;

const broadcastSchema = z.object({
  clients: count.prefault('100'),
  alerts: count.prefault('50'),
  url: z
    .string()
    .transform((text) => text.split(','))
    .pipe(
      z.array(z.url({ protocol: /^wss?$/, error: 'must be a ws:// or wss:// URL, or several with commas between' })),
    )
    .default([]),
  token: z.string().optional(),
  json: z.boolean().default(false),
});
export type BroadcastStressOptions = z.infer<typeof broadcastSchema>;

const reconnectSchema = z.object({ clients: count.prefault('5000'), json: z.boolean().default(false) });
export type ReconnectStressOptions = z.infer<typeof reconnectSchema>;

const notifySchema = z.object({
  alerts: count.prefault('1000'),
  routes: count.prefault('50'),
  seconds: count.prefault('60'),
  json: z.boolean().default(false),
});
export type NotifyStressOptions = z.infer<typeof notifySchema>;

const diskSchema = z.object({
  minutes: count.prefault('30'),
  cap: count.prefault('5'),
  json: z.boolean().default(false),
});
export type DiskStressOptions = z.infer<typeof diskSchema>;

const publicPageSchema = z.object({
  viewers: count.prefault('1000'),
  seconds: count.prefault('15'),
  json: z.boolean().default(false),
});
export type PublicPageStressOptions = z.infer<typeof publicPageSchema>;

const worstDaySchema = z.object({ queued: count.prefault('2000'), json: z.boolean().default(false) });
export type WorstCaseStressOptions = z.infer<typeof worstDaySchema>;

export type StressOptions =
  | ({ readonly part: 'worst-day' } & WorstCaseStressOptions)
  | ({ readonly part: 'public-page' } & PublicPageStressOptions)
  | ({ readonly part: 'disk' } & DiskStressOptions)
  | ({ readonly part: 'ingest' } & IngestStressOptions)
  | ({ readonly part: 'broadcast' } & BroadcastStressOptions)
  | ({ readonly part: 'reconnect' } & ReconnectStressOptions)
  | ({ readonly part: 'notify' } & NotifyStressOptions);

const json = (): Option => new Option('--json', 'print the result as JSON on the last line');

/** @throws CommandFailure listing all invalid options */
export function parseStressOptions(argv: readonly string[]): StressOptions {
  let options: StressOptions | undefined;
  const command = new Command('npm run stress --').description(
    'Load-tests one part of the platform and verifies every outcome.',
  );
  command
    .command('ingest')
    .description('legitimate and hostile senders; every response is checked')
    .option('--sensors <n>', 'virtual sensors, each with its own source address (default: 200)')
    .option('--seconds <s>', 'how long they send (default: 20)')
    .option('--url <url>', 'URL of an ingest service with the fleet registered (default: a private platform)')
    .option('--fleet <dir>', 'folder of the fleet registered at --url (default: .telltale/fleets)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'ingest', ...parseOptions(ingestSchema, given) };
    });
  command
    .command('broadcast')
    .description('mobile clients over two broadcasters; each must receive every alert exactly once')
    .option('--clients <n>', 'concurrent clients (default: 100)')
    .option('--alerts <n>', 'alerts, 20 a second (default: 50)')
    .option('--url <url>', 'comma-separated URLs of running broadcasters (default: two private ones)')
    .option('--token <token>', 'token for the broadcasters at --url; see telltale token')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'broadcast', ...parseOptions(broadcastSchema, given) };
    });
  command
    .command('disk')
    .description('the demo on the embedded database; its folder must stop growing, and crash recovery must be quick')
    .option('--minutes <n>', 'length of the run; at least three times the cap (default: 30)')
    .option('--cap <minutes>', 'TELLTALE_WORKER_KEEP_DEMO_MINUTES (default: 5)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'disk', ...parseOptions(diskSchema, given) };
    });
  command
    .command('reconnect')
    .description('mass disconnects by a restart and by a kill; all clients must reconnect within 30 s')
    .option('--clients <n>', 'concurrent clients (default: 5000)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'reconnect', ...parseOptions(reconnectSchema, given) };
    });
  command
    .command('notify')
    .description('an alert storm through many routes; each notification must arrive once without slowing subscribers')
    .option('--alerts <n>', 'alerts (default: 1000)')
    .option('--routes <n>', 'routes, each matching every alert (default: 50)')
    .option('--seconds <s>', 'period over which the alerts are raised (default: 60)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'notify', ...parseOptions(notifySchema, given) };
    });
  command
    .command('worst-day')
    .description('an earthquake during a database outage, an alert storm, a mail backlog and a notifier crash')
    .option('--queued <n>', 'subscriber emails queued when the earthquake begins (default: 2000)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'worst-day', ...parseOptions(worstDaySchema, given) };
    });
  command
    .command('public-page')
    .description('viewers behind one address; all must see a new earthquake while PostgreSQL is up, hanging and down')
    .option('--viewers <n>', 'concurrent viewers (default: 1000)')
    .option('--seconds <s>', 'ramp-up period for the viewers in each phase (default: 15)')
    .addOption(json())
    .action((given: unknown) => {
      options = { part: 'public-page', ...parseOptions(publicPageSchema, given) };
    });
  try {
    command.parse(argv);
  } catch (error) {
    throw error instanceof UsageError ? new CommandFailure(error.message, { cause: error }) : error;
  }
  if (options === undefined) throw new CommandFailure(command.helpInformation());
  return options;
}
