import { basename } from 'node:path';
import { gradeRecording } from '../../../control/alerting/backtest/grade-recording.ts';
import {
  listAssumptions,
  replayRecording,
  shippedEarthquakeRules,
} from '../../../control/alerting/backtest/replay-recording.ts';
import { isoTime, summariseEarthquakes } from '../../../control/alerting/backtest/summarise-earthquakes.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { ASSUMED_DEPTH_M } from '../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries } from '../../../core/seismic-formats/unusable-entry.ts';
import { originOfOfficial } from '../../../core/track-record/place-result.ts';
import { readCatalogueFile } from '../../../platform/seismic-files/catalogue-file.ts';
import { openSeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { channelsOf } from '../../../platform/seismic-files/select-sensor.ts';
import { createInterruptSignal, EXIT_INTERRUPTED } from '../../options/interrupt.ts';
import { printNotice, printResult } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { readBacktestRules } from '../../rules-file.ts';
import { currentCommandIo } from '../../terminal.ts';
import { formatTrackRecord } from '../track-record/format-track-record.ts';
import { validatePeriod, type BacktestOptions } from './backtest-options.ts';
import { explainNoEarthquake } from './explain-no-earthquake.ts';
import { formatCount, formatTransitions } from './format-backtest.ts';
import { formatEarthquake } from './format-earthquake.ts';

const ASSUMPTIONS = [
  "Distances and the S wave, at the rule's slow_m_s, start from --origin or else Telltale's final origin.",
  'Seconds of warning run until the S wave.',
];
const MAX_NAMED_TYPES = 10;

/** Runs the live detection code over a folder of miniSEED and StationXML. Uses no database. */
export async function backtestMiniseed(folder: string, options: BacktestOptions): Promise<void> {
  const {
    from = -Infinity,
    to = Infinity,
    place: places = [],
    origin: origins = [],
    skip,
    feedDelay: feedDelayS,
  } = options;
  validatePeriod({ from, to });
  const rules = options.rule === undefined ? shippedEarthquakeRules() : readBacktestRules(options.rule);
  const recording = openSeismicRecording(folder, { fromUs: from, toUs: to, skip });
  const catalogue = options.catalogue === undefined ? undefined : readCatalogue(options.catalogue, places);
  const { stations } = recording;
  const notes = [...recording.notes, ...(catalogue?.notes ?? [])];
  printNotes(notes, options);
  const triggered = new Set<string>();
  const seconds = Math.ceil((recording.toUs - recording.fromUs) / 1e6);
  using progress = openProgressBar('seconds', seconds);
  const result = await replayRecording(recording, rules, {
    feedDelayS,
    interrupt: createInterruptSignal(),
    onProgress: (share) => progress.advance(Math.floor(share * seconds)),
    onTrigger: (station) => triggered.add(station),
  });
  progress[Symbol.dispose]();
  if (result === undefined) {
    currentCommandIo().exitCode = EXIT_INTERRUPTED;
    return;
  }

  const earthquakeRules = new Set<string>(rules.filter(isEarthquakeRule).map(({ id }) => id));
  const otherTransitions = result.transitions.filter(({ rule }) => !earthquakeRules.has(rule));
  const transitions = result.transitions.filter(({ rule }) => earthquakeRules.has(rule));
  const quorum = rules.filter((rule) => rule.kind === 'quorum').find(isEarthquakeRule);
  const { record, notes: gradeNotes = [] } =
    (catalogue && gradeRecording(recording, transitions, quorum, catalogue, places)) ?? {};
  printNotes(gradeNotes, options);
  const listed = record?.entries.flatMap(({ alert, official }) =>
    alert && official ? [[Number(alert.id), originOfOfficial(official)] as const] : [],
  );
  const earthquakes = summariseEarthquakes(transitions, places, origins, new Map(listed));
  const missed = origins
    .map(({ time_us: timeUs }) => isoTime(timeUs))
    .filter((time) => !earthquakes.some(({ catalogue }) => catalogue?.time === time));
  const reasons = earthquakes.length > 0 ? [] : explainNoEarthquake(rules, recording, [...triggered].sort());
  const period = { from: isoTime(recording.fromUs), to: isoTime(recording.toUs) };
  const assumptions = [...listAssumptions(feedDelayS), ...ASSUMPTIONS];
  const report = {
    earthquakes,
    ...period,
    stations: stations.map((station) => ({
      id: station.id,
      ...station.position,
      channels: [...new Set(channelsOf(station).flatMap(({ records }) => records.map(({ epoch }) => epoch.channel)))],
      test: station.isTest,
      triggered: triggered.has(station.id),
    })),
    track_record: record,
    missed_origins: missed,
    no_earthquake_reasons: reasons,
    assumptions,
    notes: [...notes, ...gradeNotes],
    ...result,
  };
  const channels = formatCount(stations.flatMap(channelsOf).length, 'channel');
  const source = `${channels} at ${formatCount(stations.length, 'station')}`;
  const footer = places.length === 0 ? ['Add --place "Name,lat,lon" for the seconds of warning at a place.'] : [];
  printResult(options, report, [
    `Replayed ${formatCount(result.readings, 'sample')} of ${source}, from ${period.from} to ${period.to}.`,
    ...earthquakes.flatMap((earthquake) => ['', ...formatEarthquake(earthquake, stations)]),
    ...missed.flatMap((time) => ['', `No alert matches the catalogue origin at ${time}.`]),
    ...(otherTransitions.length === 0 ? [] : ['', ...formatTransitions(otherTransitions)]),
    ...(record === undefined ? [] : ['', ...formatTrackRecord(record)]),
    '',
    ...(earthquakes.length === 0
      ? ['No earthquake was detected.', ...reasons.map((reason) => `  ${reason}`)]
      : [...assumptions, ...footer]),
  ]);
}

function printNotes(notes: readonly string[], { json }: BacktestOptions): void {
  if (!json) for (const note of notes) printNotice(`note: ${note}`);
}

function readCatalogue(file: string, places: readonly unknown[]) {
  const { earthquakes: events, unusable, dismissed } = readCatalogueFile(file);
  const otherTypes = [...new Set(dismissed.map(({ type }) => type))].slice(0, MAX_NAMED_TYPES).join(', ');
  const withoutDepth = events.filter(({ isDepthAssumed }) => isDepthAssumed).length;
  const notes = [
    unusable.length > 0 &&
      `${file}: ${describeUnusableEntries(unusable)}. An alert near such an entry is unconfirmed, and a miss may go uncounted.`,
    dismissed.length > 0 &&
      `${file}: left out events of other types than earthquakes: ${dismissed.length} (${otherTypes}).`,
    withoutDepth > 0 &&
      `${file}: assumed a depth of ${ASSUMED_DEPTH_M / 1000} km for ${formatCount(withoutDepth, 'earthquake')} without one.`,
    events.length === 0 && `${file} lists no usable earthquake, so no alert can be confirmed.`,
    places.length === 0 && 'Without --place, no earthquake counts as a miss.',
  ];
  return { source: basename(file), events, unusable, notes: notes.filter((note) => note !== false) };
}
