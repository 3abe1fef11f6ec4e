import { UsageError } from '../usage-error.ts';
import { readRecording, type RecordedSecond } from './recording.ts';
import { recordedSendTimeS } from './replay-clock.ts';

export interface RecordingMetadata {
  readonly deviceIds: ReadonlySet<string>;
  readonly records: number;
  /** Time of the first record in Unix seconds; replay maps it to the start of the run. */
  readonly originS: number;
}

/** Scans a recording for its device ids, record count and start time. */
export async function scanRecording(path: string): Promise<RecordingMetadata> {
  const deviceIds = new Set<string>();
  let records = 0;
  let first: RecordedSecond | undefined;
  for await (const record of readRecording(path)) {
    first ??= record;
    deviceIds.add(record.device_id);
    records += 1;
  }
  if (first === undefined) throw new UsageError(`${path} has no records`);
  return { deviceIds, records, originS: recordedSendTimeS(first) };
}
