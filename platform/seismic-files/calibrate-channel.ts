/** Matches the records of a channel with the responses that were valid at their time. */
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { explainUnsupportedEncoding } from './decode-samples.ts';
import { parseGroundMotionUnit, type GroundMotionQuantity } from './ground-motion-unit.ts';
import { findDescriptionConflict, findRateConflict } from './metadata-conflicts.ts';
import type { StoredRecord } from './miniseed-file.ts';
import { recordEndUs, type RecordHeader } from './record-header.ts';
import type { ChannelEpoch } from './station-xml.ts';

export interface CalibratedRecord extends StoredRecord {
  readonly epoch: ChannelEpoch;
  /** m/s² or m/s per count. */
  readonly scale: number;
}

export interface CalibratedChannel {
  /** `NET.STA.LOC.CHA` */
  readonly id: string;
  readonly quantity: GroundMotionQuantity;
  /** The epoch and rate of the first record. */
  readonly epoch: ChannelEpoch;
  readonly rateHz: number;
  /** In time order. */
  readonly records: readonly CalibratedRecord[];
}

const ADD_RESPONSE = 'Add its StationXML with level=response to the folder';

/**
 * @param records of one channel, in time order
 * @param listed ids of all channels in the StationXML files
 */
export function calibrateChannel(
  [first, ...later]: readonly [StoredRecord, ...StoredRecord[]],
  epochs: readonly ChannelEpoch[],
  listed: readonly string[],
): CalibratedChannel {
  if (epochs.length === 0) throw unlistedChannelFailure(first, listed);
  const { epoch, unit, record } = calibrateRecord(first, epochs);
  const records = [record];
  for (const each of later) {
    const next = calibrateRecord(each, epochs);
    if (next.unit.quantity !== unit.quantity) {
      throw new CommandFailure(
        `${each.file}: channel ${epoch.channel} changes from ${unit.quantity} to ${next.unit.quantity}. Select one period with --from and --to`,
      );
    }
    records.push(next.record);
  }
  return { id: epoch.channel, quantity: unit.quantity, epoch, rateHz: first.header.rateHz, records };
}

function calibrateRecord(stored: StoredRecord, epochs: readonly ChannelEpoch[]) {
  const { file, offset, header } = stored;
  const fail = (problem: string): CommandFailure => new CommandFailure(`${file}: channel ${header.channel} ${problem}`);
  const unsupported = explainUnsupportedEncoding(header.encoding);
  if (unsupported !== undefined) throw fail(unsupported);
  const matches = epochsOfRecord(header, epochs);
  const epoch = matches.find(({ sensitivity }) => sensitivity !== undefined);
  if (epoch?.sensitivity === undefined) {
    throw fail(`has no response: ${explainMissingResponse(header.startUs, epochs, matches)}`);
  }
  const unit = parseGroundMotionUnit(epoch.inputUnit);
  if (unit === undefined) {
    throw fail(
      `has a response in ${epoch.file} for the unit "${epoch.inputUnit}". Give one for acceleration (m/s**2) or velocity (m/s)`,
    );
  }
  return { epoch, unit, record: { file, offset, header, epoch, scale: unit.toSi / epoch.sensitivity } };
}

/** The epochs that cover some of a record, those that cover most first. */
function epochsOfRecord(header: RecordHeader, epochs: readonly ChannelEpoch[]): ChannelEpoch[] {
  const overlapUs = ({ startUs, endUs }: ChannelEpoch): number =>
    Math.min(endUs, recordEndUs(header)) - Math.max(startUs, header.startUs);
  return epochs
    .filter((epoch) => overlapUs(epoch) > 0)
    .sort((a, b) => overlapUs(b) - overlapUs(a) || b.startUs - a.startUs);
}

/** Checks the descriptions that apply to these records. Those of other times do not matter. */
export function findRecordsConflict(
  records: readonly StoredRecord[],
  epochs: readonly ChannelEpoch[],
): string | undefined {
  for (const { header } of records) {
    const matches = epochsOfRecord(header, epochs);
    const epoch = matches.find(({ sensitivity }) => sensitivity !== undefined);
    if (epoch === undefined || parseGroundMotionUnit(epoch.inputUnit) === undefined) continue;
    // A record may also span the change from one epoch to the next.
    const simultaneous = matches.filter(
      (other) => other !== epoch && other.startUs < epoch.endUs && epoch.startUs < other.endUs,
    );
    const conflict = findDescriptionConflict(epoch, simultaneous) ?? findRateConflict(epoch, header.rateHz);
    if (conflict !== undefined) return conflict;
  }
  return undefined;
}

function unlistedChannelFailure({ file, header: { channel } }: StoredRecord, listed: readonly string[]) {
  const codes = channel.split('.');
  const differsOnlyIn = (part: number) => (id: string) =>
    id.split('.').every((code, index) => index === part || code === codes[index]);
  const similar = listed.find(differsOnlyIn(2)) ?? listed.find(differsOnlyIn(0));
  const fix = similar === undefined ? ADD_RESPONSE : `If it is ${similar}, which is listed, make the codes agree`;
  return new CommandFailure(`${file}: channel ${channel} has no response: no StationXML file lists it. ${fix}`);
}

function explainMissingResponse(
  timeUs: number,
  [known]: readonly ChannelEpoch[],
  [match]: readonly ChannelEpoch[],
): string {
  if (match !== undefined) return `${match.file} gives no sensitivity for it. ${ADD_RESPONSE}`;
  const time = new Date(timeUs / 1000).toISOString();
  return `${known?.file} has no epoch for it at ${time}. Request StationXML for that time, or correct the channel's startDate and endDate`;
}
