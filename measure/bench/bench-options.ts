import { Command } from 'commander';
import { z } from 'zod';
import {
  flag,
  oneOf,
  parseFlags,
  STRICT_FLAG,
  textFlag,
  wholeNumber,
  type FlagValues,
} from '../../testbed/report/flags.ts';
import { COMPARE_FLAG } from '../regression/compare-programs.ts';
import { collectPlaceOption, namedPlaceSchema } from './detection/places.ts';
import { LOAD_NAMES, SIDE_NAMES } from './peers/peers-options.ts';

const ROWS = ['100000', '1000000', '10000000', '100000000'];

const listFlag = <Name extends string>(help: string, names: readonly Name[]) =>
  flag(
    '<a,b>',
    `${help}: ${names.join(', ')}`,
    z
      .string()
      .transform((text) => text.split(','))
      .pipe(z.array(oneOf(names)))
      .optional(),
  );

const FLAGS = {
  data: textFlag('<folder>', 'recordings, for the benches that replay them; for "all", also a folder of such folders'),
  rules: textFlag('<file>', 'rules for the detection benches (default: deploy/rules/earthquake.json)'),
  baseline: textFlag('<file>', 'compare alert times with this --json output of detection-real'),
  only: textFlag(
    '<text>',
    'only the cases of api, console, detection-degraded, false-alerts, gates, gateway, seeds or sequences with this in their name, or this size of association',
  ),
  rows: flag(
    '<count>',
    `stored rows for the growth, export and requests benches: ${ROWS.join(', ')} (default: 10 million)`,
    oneOf(ROWS).transform(Number).optional(),
  ),
  readings: flag(
    '<count>',
    'readings of the device that erasure deletes (default: 10 million)',
    wholeNumber(10_000, 100_000_000).optional(),
  ),
  // Requests are signed in advance, so a longer load would take too much memory.
  seconds: flag(
    '<count>',
    'how long waveforms sustains each load (default: 60), or peers measures it',
    wholeNumber(5, 300).optional(),
  ),
  release: textFlag(
    '<release>',
    'a release such as 0.3.0, a commit or a built checkout, for api, gates, peers and waveforms to compare with',
  ),
  side: listFlag('only these sides of peers', SIDE_NAMES),
  load: listFlag('only these loads of peers', LOAD_NAMES),
  compare: COMPARE_FLAG,
  strict: STRICT_FLAG,
  towns: z.boolean().optional(),
  embedded: z.boolean().optional(),
  durable: z.boolean().optional(),
  place: z.array(namedPlaceSchema).optional(),
};

export type BenchOptions = FlagValues<typeof FLAGS>;

export function parseBenchOptions(
  argv: readonly string[],
  benches: readonly { readonly name: string; readonly description: string }[],
) {
  const command = new Command('npm run bench --')
    .description(
      'Benchmarks one part of the platform on private servers. Fails for a wrong outcome or a confirmed regression.',
    )
    .argument(
      '[bench]',
      'benchmark to run, or "all" for each but gates in turn (takes --data, --release, --no-durable, --strict and --json)',
    )
    .option('--towns', 'for detection and detection-real: networks of six neighbouring stations')
    .option('--embedded', 'for erasure: the embedded database instead of a PostgreSQL server')
    .option('--durable', 'PostgreSQL and Redis sync every write, as in production', true)
    .option('--no-durable', 'skip the syncs that no device waits for, to compare CPU costs on a slow disk')
    .option(
      '--place <name=lat,lon>',
      'report the warning time of this place; repeatable (default: Mexico City, for recordings near it)',
      collectPlaceOption,
    )
    .addHelpText(
      'after',
      ['', 'Benches:', ...benches.map(({ name, description }) => `  ${name.padEnd(18)} ${description}`)].join('\n'),
    );
  return { ...parseFlags(command, FLAGS, argv), bench: command.args[0] };
}
