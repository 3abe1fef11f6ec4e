import { Command } from 'commander';
import { z } from 'zod';
import { FSYNC_POLICIES } from '../../runtime/servers/start-redis.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { flag, oneOf, parseFlags, seedFlag, STRICT_FLAG, switchFlag, wholeNumber } from '../../testbed/report/flags.ts';
import { CLOCK_FAULTS } from './clocks/clock-faults.ts';
import { FAULTS } from './faults/faults.ts';
import { NOTIFIER_FAULTS } from './notifier/notifier-faults.ts';

const NAMES = [...FAULTS, ...CLOCK_FAULTS, ...NOTIFIER_FAULTS].map(({ name }) => name);

/** Each master has one replica. */
const WAIT_REPLICAS = ['0', '1'] as const;

const FLAGS = {
  only: flag(
    '<fault>',
    `inject only this fault, or two at once (a+b): ${NAMES.join(', ')}`,
    z
      .string()
      .transform((text) => text.split('+'))
      .refine(
        (names) => names.every((name) => NAMES.includes(name)) && names.length <= 2,
        'must name one or two of the faults that --help lists',
      )
      .optional(),
  ),
  seed: seedFlag('random seed for fault pairs and timing'),
  quick: switchFlag('shorter faults, no pairs: about 7 minutes instead of 25'),
  embedded: switchFlag('use the embedded database instead of PostgreSQL; kill faults only'),
  cluster: switchFlag('use a Redis Cluster with three masters and three replicas'),
  machineLoss: switchFlag(
    'instead of these faults, kill, freeze and cut off each of three machines (needs root); takes --cluster, --linger and --quick',
  ),
  linger: flag('<ms>', 'run ingest with this TELLTALE_INGEST_LINGER_MS', wholeNumber(0, 1000).default(0)),
  powerCut: flag(
    '<fsync>',
    `instead of faults, measure data loss in a power cut with this appendfsync policy: ${FSYNC_POLICIES.join(', ')}`,
    oneOf(FSYNC_POLICIES).optional(),
  ),
  cuts: flag(
    '<count>',
    'instead of faults, cut the power of the whole data folder of `telltale start` this many times (needs root)',
    wholeNumber(1, 1000).optional(),
  ),
  failover: flag(
    '<replicas>',
    'instead of faults, measure data loss in a cluster failover when ingest waits for this many replicas: 0 or 1',
    oneOf(WAIT_REPLICAS).transform(Number).optional(),
  ),
  strict: STRICT_FLAG,
};

/** @throws CommandFailure listing all invalid options */
export function parseChaosOptions(argv: readonly string[]) {
  const command = new Command('npm run chaos --').description(
    'Injects faults into a platform under load and counts lost readings and alerts.',
  );
  const options = parseFlags(command, FLAGS, argv);
  const { cluster, embedded, powerCut, failover } = options;
  if ([cluster, embedded, powerCut !== undefined, failover !== undefined].filter(Boolean).length > 1) {
    throw new CommandFailure('--cluster, --embedded, --power-cut and --failover are mutually exclusive');
  }
  if (options.machineLoss && (embedded || [powerCut, failover, options.only].some((value) => value !== undefined))) {
    throw new CommandFailure('--machine-loss cannot be combined with --embedded, --power-cut, --failover or --only');
  }
  const hasOtherMode = cluster || embedded || options.machineLoss || options.quick || options.linger > 0;
  if (options.cuts !== undefined && (hasOtherMode || (powerCut ?? failover ?? options.only) !== undefined)) {
    throw new CommandFailure('--cuts can be combined only with --seed, --strict and --json');
  }
  if (options.linger > 0 && (powerCut !== undefined || failover !== undefined)) {
    throw new CommandFailure('--linger cannot be combined with --power-cut or --failover');
  }
  return options;
}
