import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { once } from 'node:events';
import { z } from 'zod';
import { distanceM } from '../../../core/geo/position.ts';
import { readRecording } from '../../../firmware-sim/replay/recording.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { parseManifest } from '../../../cli/fleet/manifests/register-fleet.ts';
import type { AlertMessage } from '../../../contracts/alerts/alert-stream.ts';
import { AlertListener } from '../../../runtime/terminal/alert-listener.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import { runProcess } from '../../../runtime/process/running-process.ts';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startProgram, programSpec } from '../../../testbed/stack/program.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import type { RecordedQuake } from './network-folder.ts';
import {
  loadRecording,
  MATCH_WINDOW,
  readRecordingsAndRules,
  replayRecording,
  thirdDeviceTriggerUs,
} from './replay-recording.ts';
import { roundOrNull, secondsAfter } from './report-values.ts';

/** Maximum time from the third device's trigger to the alert, not counting the interval between its messages. */
const MAX_DELAY_SIGNATURES = referenceSignatures(1000);
const MESSAGE_INTERVAL_S = 1;
/** Replay this long past the origin time, until the waves have crossed the network. */
const AFTER_ORIGIN_S = 40;
const SIMULATOR = 'firmware-sim/main.js';

interface ReceivedAlert {
  readonly frame: AlertMessage;
  readonly atUs: number;
}

const summarySchema = z.object({
  packs_sent: z.int(),
  packs_accepted: z.int(),
  replay: z.object({ origin_us: z.int(), start_us: z.int() }),
});
type Summary = z.infer<typeof summarySchema>;

export async function runDetectionLive(context: BenchContext): Promise<Report> {
  const { guard, folder, progress, stop } = context;
  const { rules, ...network } = readRecordingsAndRules(context);
  const calibration = Calibration.measure();
  const { quake, leadS } = await soonest(network.quakes);
  const thirdUs = thirdDeviceTriggerUs(replayRecording(await loadRecording(quake), network.devices, rules), quake);
  if (thirdUs === undefined) throw new CommandFailure(`${quake.recording}: fewer than three devices triggered`);

  const [fleet, manifest] = [join(folder, 'fleet'), join(folder, 'manifest.json')];
  const replay = ['--replay', quake.path, '--fleet', fleet];
  await runProcess(programSpec(SIMULATOR, ['manifest', ...replay, '--out', manifest]), guard);
  await using stack = await openBenchStack(context, { services: ['broadcaster'] });
  const registry = new Registry(stack.database);
  await registry.registerDevices(parseManifest(await readFile(manifest, 'utf8')));
  const { ingest } = await startPipeline(stack, await registry.applyRules(rules), stop);
  const received: ReceivedAlert[] = [];
  await using client = new AlertListener(`ws://127.0.0.1:${stack.ports.broadcaster}/ws/alerts`, (frame) => {
    received.push({ frame, atUs: Date.now() * 1000 });
  });
  await client.open(stack.createAlertToken);

  const durationS = Math.ceil(leadS + AFTER_ORIGIN_S);
  progress(`replaying ${durationS} s of ${quake.recording}, M ${quake.magnitude}, in real time`);
  const args = ['run', '--json', '--url', ingest.url, ...replay, '--speed', '1', '--duration', String(durationS)];
  await using simulator = await startProgram(SIMULATOR, args, { guard });
  const { running } = simulator;
  await Promise.race([running.exited, ...(stop.aborted ? [] : [once(stop, 'abort')])]);
  stop.throwIfAborted();
  return report({ quake, thirdUs, received, summary: summarySchema.parse(JSON.parse(running.result)) }, calibration);
}

/** Picks the recording with the shortest lead time before its earthquake. */
async function soonest(
  quakes: readonly RecordedQuake[],
): Promise<{ readonly quake: RecordedQuake; readonly leadS: number }> {
  let found: { readonly quake: RecordedQuake; readonly leadS: number } | undefined;
  for (const quake of quakes) {
    for await (const { cloud_t: firstS } of readRecording(quake.path)) {
      const leadS = quake.originUs / 1e6 - firstS;
      if (found === undefined || leadS < found.leadS) found = { quake, leadS };
      break;
    }
  }
  if (found === undefined) throw new CommandFailure('the folder has no recording');
  return found;
}

interface LiveReplay {
  readonly quake: RecordedQuake;
  readonly thirdUs: number;
  readonly received: readonly ReceivedAlert[];
  readonly summary: Summary;
}

function report({ quake, thirdUs, received, summary }: LiveReplay, calibration: Calibration): Report {
  const { origin_us: beginUs, start_us: startUs } = summary.replay;
  const recordedUs = (us: number): number => beginUs + (us - startUs);
  const raised = received.filter(({ frame }) => frame.kind === 'raised' && frame.rule_kind === 'quorum');
  const matchesQuake = ({ frame, atUs }: ReceivedAlert): boolean =>
    recordedUs(atUs) >= quake.originUs &&
    recordedUs(frame.at_us) <= quake.originUs + MATCH_WINDOW.withinS * 1e6 &&
    frame.position !== null &&
    distanceM(frame.position, quake) <= MATCH_WINDOW.withinM;
  const alert = raised.find(matchesQuake);
  const alertS = secondsAfter(quake.originUs, alert && recordedUs(alert.atUs));
  const thirdS = secondsAfter(quake.originUs, thirdUs);
  const position = alert?.frame.position;
  const falseAlerts = raised.length - (alert === undefined ? 0 : 1);
  const fields = {
    recording: quake.recording,
    detected: alert !== undefined,
    false_alerts: falseAlerts,
    third_trigger_s_after_origin: thirdS,
    alert_s_after_origin: alertS,
    alert_s_after_third_trigger: roundOrNull((alertS ?? NaN) - (thirdS ?? NaN), 2),
    epicentre_error_km_first: roundOrNull(position && distanceM(position, quake) / 1000, 1),
    packs_sent: summary.packs_sent,
    packs_accepted: summary.packs_accepted,
    ...calibration.fields,
  };
  const problems = [
    ...unless(alert !== undefined, `${quake.recording} was not detected`),
    ...unless(summary.packs_accepted === summary.packs_sent, 'a pack was not accepted'),
  ];
  const maxDelayS = round(MESSAGE_INTERVAL_S + calibration.toMs(MAX_DELAY_SIGNATURES) / 1000, 3);
  const classes = {
    correctness: { false_alerts: NONE, packs_accepted: {} },
    information: { alert_s_after_origin: {}, alert_s_after_third_trigger: { atMost: maxDelayS } },
  };
  return withClasses({ fields, problems }, classes);
}
