import { Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import type { Bench } from './bench.ts';
import { collectPlaceOption, namedPlaceSchema, type NamedPlace } from './detection/places.ts';

export interface BenchOptions {
  readonly bench: string | undefined;
  readonly json: boolean;
  readonly durable: boolean;
  readonly data?: string | undefined;
  readonly rules?: string | undefined;
  readonly baseline?: string | undefined;
  readonly place?: readonly NamedPlace[] | undefined;
  readonly only?: string | undefined;
  readonly rows?: number | undefined;
  readonly seconds?: number | undefined;
  readonly release?: string | undefined;
}

const ROWS = ['100000', '1000000', '10000000', '100000000'];

const flagsSchema = z.object({
  json: z.boolean(),
  durable: z.boolean(),
  data: z.string().optional(),
  rules: z.string().optional(),
  baseline: z.string().optional(),
  place: z.array(namedPlaceSchema).optional(),
  only: z.string().optional(),
  rows: z.coerce.number().optional(),
  seconds: z.number().optional(),
  release: z.string().optional(),
});

/** Requests are signed in advance, so a longer load would take too much memory. */
const SECONDS = { min: 5, max: 300 };

function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (Number.isInteger(seconds) && seconds >= SECONDS.min && seconds <= SECONDS.max) return seconds;
  throw new InvalidArgumentError(`Give a whole number from ${SECONDS.min} to ${SECONDS.max}.`);
}

export function parseBenchOptions(argv: readonly string[], benches: readonly Bench[]): BenchOptions {
  const command = new Command('npm run bench --')
    .description('Benchmarks one part of the platform on private servers and fails if a target is missed.')
    .argument(
      '[bench]',
      'benchmark to run, or "all" for each in turn (takes --data, --release, --no-durable and --json)',
    )
    .addOption(new Option('--json', 'print the result as one line of JSON').default(false))
    .addOption(new Option('--durable', 'PostgreSQL and Redis sync every write, as in production').default(true))
    .addOption(
      new Option('--no-durable', 'skip the syncs that no device waits for, to compare CPU costs on a slow disk'),
    )
    .addOption(
      new Option(
        '--data <folder>',
        'folder of recordings, for the benches that replay them; for "all", also a folder of such folders',
      ),
    )
    .addOption(new Option('--rules <file>', 'rules for the detection benches (default: deploy/rules/earthquake.json)'))
    .addOption(
      new Option(
        '--place <name=lat,lon>',
        'report the warning time of this place; repeatable (default: Mexico City, for recordings near it)',
      ).argParser(collectPlaceOption),
    )
    .addOption(new Option('--baseline <file>', 'compare alert times with this --json output of detection-real'))
    .addOption(
      new Option(
        '--only <text>',
        'run only the cases of api, detection-degraded, false-alerts or gateway whose name contains this',
      ),
    )
    .addOption(
      new Option('--rows <count>', 'stored readings for the growth and export benches (default: 10 million)').choices(
        ROWS,
      ),
    )
    .addOption(
      new Option('--seconds <count>', 'how long the waveforms bench sustains each load (default: 60)').argParser(
        parseSeconds,
      ),
    )
    .addOption(
      new Option(
        '--release <release>',
        'a release such as 0.3.0, a commit or a built checkout, for api and waveforms to compare with',
      ),
    )
    .addHelpText(
      'after',
      ['', 'Benches:', ...benches.map(({ name, description }) => `  ${name.padEnd(18)} ${description}`)].join('\n'),
    );
  command.parse(argv);
  return { bench: command.args[0], ...flagsSchema.parse(command.opts()) };
}
