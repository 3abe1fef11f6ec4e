import { Command, Option } from 'commander';
import { z } from 'zod';
import { FSYNC_POLICIES } from '../../runtime/servers/start-redis.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { FAULTS } from './faults/faults.ts';
import { NOTIFIER_FAULTS } from './notifier/notifier-faults.ts';

const NAMES = [...FAULTS, ...NOTIFIER_FAULTS].map(({ name }) => name);

/** Each master has one replica. */
const WAIT_REPLICAS = ['0', '1'] as const;

const optionsSchema = z.object({
  only: z
    .string()
    .transform((text) => text.split('+'))
    .refine(
      (names) => names.every((name) => NAMES.includes(name)) && names.length <= 2,
      'no such fault; --help lists them',
    )
    .optional(),
  seed: z
    .string()
    .regex(/^[0-9]{1,9}$/, '--seed must be a whole number')
    .transform(Number)
    .prefault('1'),
  quick: z.boolean().default(false),
  embedded: z.boolean().default(false),
  cluster: z.boolean().default(false),
  powerCut: z.enum(FSYNC_POLICIES).optional(),
  failover: z.enum(WAIT_REPLICAS).transform(Number).optional(),
  json: z.boolean().default(false),
});
export type ChaosOptions = z.infer<typeof optionsSchema>;

/** @throws CommandFailure listing all invalid options */
export function parseChaosOptions(argv: readonly string[]): ChaosOptions {
  const command = new Command('npm run chaos --')
    .description('Injects faults into a platform under load and counts lost readings and alerts.')
    .option('--only <fault>', `inject only this fault, or two at once (a+b): ${NAMES.join(', ')}`)
    .option('--seed <n>', 'random seed for fault pairs and timing (default: 1)')
    .option('--quick', 'shorter faults, no pairs: at most 6 minutes instead of 25')
    .option('--embedded', 'use the embedded database instead of PostgreSQL; kill faults only')
    .option('--cluster', 'use a Redis Cluster with three masters and three replicas')
    .addOption(
      new Option(
        '--power-cut <fsync>',
        'instead of faults, measure data loss in a power cut with this appendfsync policy',
      ).choices(FSYNC_POLICIES),
    )
    .addOption(
      new Option(
        '--failover <replicas>',
        'instead of faults, measure data loss in a cluster failover when ingest waits for this many replicas',
      ).choices(WAIT_REPLICAS),
    )
    .addOption(new Option('--json', 'print the result as JSON on the last line'));
  command.parse(argv);
  const parsed = optionsSchema.safeParse(command.opts());
  if (!parsed.success) throw new CommandFailure(z.prettifyError(parsed.error));
  const { cluster, embedded, powerCut, failover } = parsed.data;
  if ([cluster, embedded, powerCut !== undefined, failover !== undefined].filter(Boolean).length > 1) {
    throw new CommandFailure('--cluster, --embedded, --power-cut and --failover are mutually exclusive');
  }
  return parsed.data;
}
