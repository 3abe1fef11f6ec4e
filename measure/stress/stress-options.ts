import { Command } from 'commander';
import { z } from 'zod';
import { fleetOptions, ingestUrlSchema } from '../../firmware-sim/commands/option-values.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { MAX_LOCAL_ADDRESSES } from '../../firmware-sim/transport/local-address.ts';
import {
  addFlags,
  countFlag,
  flag,
  readFlags,
  STRICT_FLAG,
  switchFlag,
  textFlag,
  type Flags,
  type FlagValues,
} from '../../testbed/report/flags.ts';
import type { Report } from '../../testbed/report/report.ts';
import type { Measurement, MeasurementContext, OutputOptions } from '../../testbed/report/run-measurement.ts';
import { withStage } from '../bench/gateway/gateway-bench.ts';
import { COMPARE_FLAG, compareWithPreviousRelease } from '../regression/compare-programs.ts';
import { runArchiveStress } from './archive/stress-archive.ts';
import { runArmStress } from './arm/stress-arm.ts';
import { runBadNightStress } from './bad-night/stress-bad-night.ts';
import { runBroadcastStress } from './broadcast/stress-broadcast.ts';
import { runDiskStress } from './disk/stress-disk.ts';
import { runIngestStress } from './ingest/stress-ingest.ts';
import { runNotifyStress } from './notify/stress-notify.ts';
import { runPublicPageStress } from './public-page/stress-public-page.ts';
import { runReconnectStress } from './reconnect/stress-reconnect.ts';
import { runResidentsStress } from './residents/stress-residents.ts';
import { runRolloutStress } from './rollout/stress-rollout.ts';
import { runSeedLinkStress } from './seedlink/stress-seedlink.ts';
import { runWorstCaseStress } from './worst-day/stress-worst-day.ts';

const SHARED_FLAGS = { compare: COMPARE_FLAG, strict: STRICT_FLAG };

const socketUrls = z
  .string()
  .transform((text) => text.split(','))
  .pipe(z.array(z.url({ protocol: /^wss?$/, error: 'must be a ws:// or wss:// URL, or several with commas between' })));

/** @throws CommandFailure listing all invalid options */
export function parseStressOptions(argv: readonly string[]) {
  let chosen: { readonly options: object; readonly output: OutputOptions; readonly run: Measurement } | undefined;
  const program = new Command('npm run stress --').description(
    'Load-tests one part of the platform and verifies every outcome.',
  );
  const define = <Shape extends Flags>(
    name: string,
    description: string,
    flags: Shape,
    run: (options: FlagValues<Shape>, context: MeasurementContext) => Promise<Report<object>>,
  ): void => {
    const command = addFlags(program.command(name).description(description), { ...flags, ...SHARED_FLAGS });
    command.action(() => {
      const options = readFlags(command, flags);
      const { compare, ...output } = readFlags(command, SHARED_FLAGS);
      chosen = { options, output, run: compare ? compareWithPreviousRelease : (context) => run(options, context) };
    });
  };
  define(
    'ingest',
    'legitimate and hostile senders; every response is checked',
    {
      sensors: countFlag('virtual sensors, each with its own source address', 200, MAX_LOCAL_ADDRESSES),
      seconds: countFlag('how long they send', 20, 9999),
      url: flag(
        '<url>',
        'an ingest service with the fleet registered (default: a private one)',
        ingestUrlSchema.optional(),
      ),
      fleet: flag('<dir>', 'folder of the fleet registered at --url (default: .telltale/fleets)', fleetOptions.fleet),
    },
    runIngestStress,
  );
  define(
    'broadcast',
    'mobile clients over two broadcasters; each must receive every alert exactly once',
    {
      clients: countFlag('concurrent clients', 100),
      alerts: countFlag('alerts, 20 a second', 50),
      url: flag('<url>', 'comma-separated running broadcasters (default: two private ones)', socketUrls.default([])),
      token: textFlag('<token>', 'token for the broadcasters at --url; see telltale token'),
    },
    runBroadcastStress,
  );
  define(
    'disk',
    'the demo on the embedded database; its folder must stop growing, and crash recovery must be quick',
    {
      minutes: countFlag('length of the run; at least three times the cap', 30),
      cap: countFlag('TELLTALE_WORKER_KEEP_DEMO_MINUTES', 5),
    },
    ({ minutes, cap }, context) => runDiskStress(minutes, cap, context),
  );
  define(
    'reconnect',
    'mass disconnects by a restart and by a kill; all clients must reconnect within 30 s',
    { clients: countFlag('concurrent clients', 5000) },
    ({ clients }, context) => runReconnectStress(clients, context),
  );
  define(
    'notify',
    'an alert storm through many routes; each notification must arrive once without slowing subscribers',
    {
      alerts: countFlag('alerts', 1000),
      routes: countFlag('routes, each matching every alert', 50),
      seconds: countFlag('period over which the alerts are raised', 60),
    },
    runNotifyStress,
  );
  define(
    'worst-day',
    'an earthquake during a database outage, an alert storm, a mail backlog and a notifier crash',
    { queued: countFlag('subscriber emails queued when the earthquake begins', 2000) },
    ({ queued }, context) => runWorstCaseStress(queued, context),
  );
  define(
    'bad-night',
    'a power cut, a wavering value, a leak and a restart; one phone must get few messages, and miss nothing',
    {
      ntfy: textFlag('<path>', "ntfy's program (default: installed with micromamba)"),
      release: textFlag('<release>', 'count the messages of a release, a commit or a built checkout instead'),
    },
    runBadNightStress,
  );
  define(
    'public-page',
    'viewers behind one address; all must see a new earthquake while PostgreSQL is up, hanging and down',
    {
      viewers: countFlag('concurrent viewers', 1000),
      seconds: countFlag('ramp-up period for the viewers in each phase', 15),
    },
    runPublicPageStress,
  );
  define(
    'residents',
    'an earthquake with PostgreSQL stopped; a siren, open pages and push subscribers must all be warned in time',
    {
      subscribers: countFlag('push subscribers', 10_000),
      sockets: countFlag('open pages', 1000),
    },
    runResidentsStress,
  );
  define(
    'rollout',
    'a bad firmware image and then a good one for 50 stations, with an earthquake halfway',
    {},
    (_options, context) => runRolloutStress(context),
  );
  define(
    'seedlink',
    '200 public stations on a faulty feed; each sample must reach the rules once and in time',
    { quick: switchFlag('20 stations for one minute') },
    ({ quick }, context) => withStage(context, (stage) => runSeedLinkStress(stage, quick)),
  );
  define(
    'archive',
    'archiving to SeaweedFS; samples must read back exactly after each kill, with bounded memory and timely alerts',
    {
      weed: flag('<path>', "SeaweedFS's program (default: weed in PATH)", z.string().default('weed')),
      recordings: flag(
        '<dirs>',
        'comma-separated folders of recorded networks (default: california and openeew in ../shared/data)',
        z
          .string()
          .transform((text) => text.split(','))
          .default(['../shared/data/california', '../shared/data/openeew']),
      ),
    },
    runArchiveStress,
  );
  define(
    'arm',
    'the installed package on an emulated ARM machine; a reading must raise an alert, and outlast a backup and a restart',
    {
      arch: flag('<name>', 'arm64 (default), or armhf for 32 bits', z.enum(['arm64', 'armhf']).default('arm64')),
      node: textFlag('<path>', "a node program for that processor (default: Debian's, even if it is too old)"),
    },
    runArmStress,
  );
  program.parse(argv);
  if (chosen === undefined) throw new CommandFailure(program.helpInformation());
  return chosen;
}
