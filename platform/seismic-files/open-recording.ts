/** Indexes a folder of miniSEED and StationXML. Only record headers are kept; samples are decoded during the replay. */
import { matchesCode } from '../../core/seismic-formats/code-patterns.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { calibrateChannel, findRecordsConflict, type CalibratedChannel } from './calibrate-channel.ts';
import { describeDistantGroups, findSharedPositions, GROUP_GAP_KM } from './position-warnings.ts';
import { parseGroundMotionUnit } from './ground-motion-unit.ts';
import { inspectSamples, type ChannelInspection, type SampleProblem } from './inspect-samples.ts';
import { readRecordHeaders, type StoredRecord } from './miniseed-file.ts';
import { recordEndUs } from './record-header.ts';
import { scanSeismicFolder } from './scan-folder.ts';
import { channelsOf, selectSensor, type RecordedStation } from './select-sensor.ts';
import { readStationXml, type ChannelEpoch } from './station-xml.ts';

/** Unix microseconds; the end is exclusive. */
export interface RecordingPeriod {
  readonly fromUs: number;
  readonly toUs: number;
}

interface RecordingSelection extends RecordingPeriod {
  /** Channels to leave out: `NET.STA.LOC.CHA` or its beginning, with wildcards. */
  readonly skip?: readonly string[] | undefined;
}

export interface SeismicRecording extends RecordingPeriod {
  /** The channel with the largest motion; an accelerometer's, if there is one. */
  readonly strongest: (ChannelInspection & { readonly unit: string }) | undefined;
  readonly stations: readonly RecordedStation[];
  /** What was skipped or assumed, as sentences. */
  readonly notes: readonly string[];
  /** The notes about channels that were skipped because their metadata is contradicted. */
  readonly conflicts: readonly string[];
}

/** Every channel that could have voted has a conflict. */
export class ConflictFailure extends CommandFailure {
  readonly conflicts: readonly string[];

  constructor(folder: string, conflicts: readonly string[], notes: readonly string[]) {
    super([`${folder} has no usable channel. Correct its StationXML, or download it again.`, ...notes].join('\n'));
    this.conflicts = conflicts;
  }
}

/** The index takes about 300 bytes a record. Entries are files and folders. */
const LIMITS = { records: 1_000_000, entries: 50_000 };
const RATE_HZ = { min: 10, max: 2000 };
/** A sensor set to the lowest rate may deliver slightly less. */
const RATE_TOLERANCE = 0.95;
/** SEED instrument codes of accelerometers, seismometers and geophones. */
const GROUND_MOTION_CODE = /\..[NHLP].$/;
const SEISMOMETER_CODE = /\..[HP].$/;
const MAX_LISTED = 5;

const PROBLEM_NOTES: Readonly<Record<SampleProblem, string>> = {
  corrected: 'Channels that look already corrected to physical units, but must be raw counts',
  zeroFill: 'Channels with gaps that seem filled with zeros, whose edges can raise a false alert',
  gap: 'Channels with gaps, which are not filled',
  nan: 'Channels with NaN samples, which count as gaps',
  duplicate: 'Channels with duplicates, which count once',
  overlap: 'Channels with overlaps whose samples differ, of which the earlier record is used',
};

export function openSeismicRecording(folder: string, period: RecordingSelection, limits = LIMITS): SeismicRecording {
  const files = scanSeismicFolder(folder, limits.entries);
  const notes: string[] = [];
  const noteList = (text: string, names: readonly string[], separator = ', '): void => {
    const more = names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : '';
    if (names.length > 0) notes.push(`${text}: ${names.slice(0, MAX_LISTED).join(separator)}${more}.`);
  };
  noteList('Skipped files that are neither miniSEED nor StationXML', files.other);
  noteList('Skipped broken links', files.brokenLinks);

  const { byChannel, unusable, skipped, unfinished } = indexRecords(folder, files.miniseed, period, limits.records);
  noteList('Skipped the incomplete last record of files that are truncated or still being written', unfinished);
  noteList('Skipped on request', [...skipped]);
  for (const pattern of period.skip ?? [])
    if (![...skipped].some((id) => matchesChannel(pattern, id))) notes.push(`--skip ${pattern} matches no channel.`);
  const conflictOf = new Map<string, string>();
  const { byStation, unneeded } = calibrateStations(byChannel, files.stationXml, unusable, conflictOf);
  noteList('Skipped seismometer channels that cannot be used, at stations with an accelerometer', unneeded);
  const usable = `ground motion at ${RATE_HZ.min} to ${RATE_HZ.max} Hz`;
  noteList(`Skipped logs and other channels that are not ${usable}`, [...unusable]);

  const inspected = [...byStation.keys()]
    .sort()
    .flatMap((id) => inspectBestSensor(id, byStation.get(id) ?? [], notes, conflictOf) ?? []);
  const stations = inspected.map(({ station }) => station);
  const conflicts = describeConflicts(conflictOf);
  notes.push(...conflicts);
  if (stations.length === 0 && conflicts.length > 0) throw new ConflictFailure(folder, conflicts, notes);
  if (stations.length === 0) {
    throw new CommandFailure(
      [`${folder} has no usable channel. Add channels with ${usable}, such as HNZ, HNN and HNE.`, ...notes].join('\n'),
    );
  }
  const spans = inspected.flatMap(({ station, inspections }) =>
    inspections.map((each) => ({ ...each, unit: station.quantity === 'acceleration' ? 'm/s²' : 'm/s' })),
  );
  for (const [problem, text] of Object.entries(PROBLEM_NOTES))
    noteList(
      text,
      spans.filter(({ problems }) => problems.has(problem as SampleProblem)).map(({ id }) => id),
    );
  noteList(
    'Stations that measure velocity, and so may underestimate large earthquakes',
    stations.filter(({ quantity }) => quantity === 'velocity').map(({ id }) => id),
  );
  noteList(
    'Demo, test or exercise stations, whose data may not be real ground motion (--skip leaves them out)',
    stations.filter(({ isTest }) => isTest).map(({ id }) => id),
  );
  noteList(
    `The stations form groups over ${GROUP_GAP_KM} km apart. If coordinates are wrong, as by a lost minus sign, so are the results`,
    describeDistantGroups(stations),
    '; ',
  );
  noteList(
    'Stations with the same position as another. If it is a placeholder or a copy, the results are wrong',
    findSharedPositions(stations),
  );
  const fromUs = Math.max(period.fromUs, Math.min(...spans.map(({ startUs }) => startUs)));
  const toUs = Math.min(period.toUs, Math.max(...spans.map(({ endUs }) => endUs)));
  const [strongest] = spans.toSorted((a, b) => Number(a.unit === 'm/s') - Number(b.unit === 'm/s') || b.peak - a.peak);
  return { stations, strongest, notes, conflicts, fromUs, toUs };
}

/**
 * Chooses again without the channels whose samples contradict their description, so that no other sensor is decoded.
 * @param conflictOf receives those channels
 */
function inspectBestSensor(
  id: string,
  channels: readonly CalibratedChannel[],
  notes: string[],
  conflictOf: Map<string, string>,
): { readonly station: RecordedStation; readonly inspections: readonly ChannelInspection[] } | undefined {
  const choiceNotes: string[] = [];
  const station = selectSensor(id, channels, choiceNotes);
  const inspections = station === undefined ? [] : channelsOf(station).map(inspectSamples);
  const found = inspections.flatMap(({ conflicts }) => [...conflicts]);
  if (found.length === 0) {
    notes.push(...choiceNotes);
    return station && { station, inspections };
  }
  for (const [channel, conflict] of found) conflictOf.set(channel, conflict);
  const others = channels.filter((channel) => !conflictOf.has(channel.id));
  return others.length === 0 ? undefined : inspectBestSensor(id, others, notes, conflictOf);
}

/** One sentence for the channels of a station that have the same conflict. */
function describeConflicts(conflictOf: ReadonlyMap<string, string>): string[] {
  const groups = new Map<string, { readonly id: string; readonly conflict: string }[]>();
  for (const [id, conflict] of conflictOf) add(groups, `${stationOf(id)} ${conflict}`, { id, conflict });
  return [...groups.values()]
    .map((group) => {
      const ids = group.map(({ id }) => id).join(', ');
      return `Skipped ${ids}: ${group.length === 1 ? 'it' : 'each'} ${group[0]?.conflict}.`;
    })
    .sort();
}

/**
 * Groups the channels by `NET.STA`. Fails with all channels that cannot be calibrated, so that one run shows them all.
 * @param unusable receives the channels that do not measure ground motion
 * @param conflictOf receives the channels whose description is contradicted
 */
function calibrateStations(
  byChannel: ReadonlyMap<string, StoredRecord[]>,
  stationXmlFiles: readonly string[],
  unusable: Set<string>,
  conflictOf: Map<string, string>,
) {
  const inventory = new Map<string, ChannelEpoch[]>();
  for (const file of stationXmlFiles) for (const epoch of readStationXml(file)) add(inventory, epoch.channel, epoch);
  const listed = [...inventory.keys()];
  const byStation = new Map<string, CalibratedChannel[]>();
  const failures = new Map<string, string>();
  for (const [id, records] of byChannel) {
    const epochs = inventory.get(id) ?? [];
    const [first, ...later] = records.sort((a, b) => a.header.startUs - b.header.startUs);
    const isGroundMotion =
      GROUND_MOTION_CODE.test(id) || epochs.some(({ inputUnit }) => parseGroundMotionUnit(inputUnit) !== undefined);
    const conflict = findRecordsConflict(records, epochs);
    try {
      if (first === undefined || !isGroundMotion) unusable.add(id);
      else if (conflict !== undefined) conflictOf.set(id, conflict);
      else add(byStation, stationOf(id), calibrateChannel([first, ...later], epochs, listed));
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      failures.set(id, error.message);
    }
  }
  const hasAccelerometer = (id: string): boolean =>
    byStation.get(stationOf(id))?.some(({ quantity }) => quantity === 'acceleration') ?? false;
  const unneeded = [...failures.keys()].filter((id) => SEISMOMETER_CODE.test(id) && hasAccelerometer(id));
  for (const id of unneeded) failures.delete(id);
  if (failures.size === 0) return { byStation, unneeded };
  const lines = [...failures.values()].slice(0, MAX_LISTED);
  if (failures.size > MAX_LISTED) lines.push(`${failures.size - MAX_LISTED} more channels cannot be used.`);
  const skip = new Set([...failures.keys()].map((id) => (byStation.has(stationOf(id)) ? id : stationOf(id))));
  if (byStation.size > 0) lines.push(`To run without them, add --skip ${[...skip].join(',')}`);
  throw new CommandFailure(lines.join('\n'));
}

const stationOf = (channel: string): string => channel.split('.', 2).join('.');

function matchesChannel(pattern: string, channel: string): boolean {
  const codes = channel.toUpperCase().split('.');
  return pattern.split('.').every((part, index) => matchesCode([part], codes[index] ?? ''));
}

function indexRecords(folder: string, files: readonly string[], selection: RecordingSelection, maxRecords: number) {
  const { fromUs, toUs, skip = [] } = selection;
  const skipped = new Set<string>();
  const byChannel = new Map<string, StoredRecord[]>();
  const unusable = new Set<string>();
  const unfinished: string[] = [];
  let [count, firstUs, lastUs] = [0, Infinity, -Infinity];
  for (const file of files) {
    for (const record of readRecordHeaders(file, unfinished)) {
      const { channel, startUs, rateHz, samples } = record.header;
      if (skip.some((pattern) => matchesChannel(pattern, channel))) skipped.add(channel);
      if (samples === 0 || skipped.has(channel)) continue;
      if (rateHz < RATE_HZ.min * RATE_TOLERANCE || rateHz > RATE_HZ.max) {
        unusable.add(channel);
        continue;
      }
      const endUs = recordEndUs(record.header);
      [firstUs, lastUs] = [Math.min(firstUs, startUs), Math.max(lastUs, endUs)];
      if (endUs <= fromUs || startUs >= toUs) continue;
      add(byChannel, channel, record);
      count += 1;
      if (count > maxRecords) {
        throw new CommandFailure(
          `${folder} has more than ${maxRecords} miniSEED records. Select a shorter period with --from and --to`,
        );
      }
    }
  }
  if (count === 0 && firstUs < lastUs) {
    const [first, last] = [firstUs, lastUs].map((us) => new Date(us / 1000).toISOString());
    throw new CommandFailure(`${folder} has no samples between --from and --to. Choose from ${first} to ${last}`);
  }
  return { byChannel, unusable, skipped, unfinished };
}

function add<Value>(groups: Map<string, Value[]>, key: string, value: Value): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}
