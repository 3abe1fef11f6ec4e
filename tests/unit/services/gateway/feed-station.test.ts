import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stationsOfEpochs } from '../../../../platform/fdsn/find-stations.ts';
import { parseRecordHeader } from '../../../../platform/seismic-files/record-header.ts';
import { parseStationXml } from '../../../../platform/seismic-files/station-xml.ts';
import { FeedStation } from '../../../../services/gateway/feed/feed-station.ts';
import { miniseedRecord, RECORD_START_US, stationXml } from '../../../support/miniseed-folder.ts';

function sensorWith(sensitivity: number) {
  const epochs = parseStationXml(Buffer.from(stationXml({ sensitivity, rateHz: 25 })), 'service');
  return stationsOfEpochs(epochs, RECORD_START_US)[0] ?? assert.fail();
}

/** Whether the station forwards a record of one second. */
function forwards(station: FeedStation, second: number, count: number): boolean {
  const record = miniseedRecord(Array<number>(25).fill(count), { rateHz: 25 });
  const header = parseRecordHeader(record);
  assert.ok(header.ok);
  const startUs = RECORD_START_US + second * 1e6;
  station.add({ ...header.value, startUs }, record, startUs + 1e6);
  return station.release(startUs + 1e6).length > 0;
}

test('impossible samples suspend a station for an hour, or until its sensitivity changes', () => {
  const station = new FeedStation(sensorWith(400));
  assert.deepEqual([forwards(station, 0, 100), forwards(station, 1, 46_000)], [true, false]);
  assert.match(station.describe().station?.suspended ?? '', /^XX\.A\.\.HNZ reads over 50 m\/s²/);
  forwards(station, 3600, 100);
  assert.notEqual(station.suspension, undefined);
  forwards(station, 3601, 100);
  assert.equal(forwards(station, 3602, 100), true);
  assert.equal(forwards(station, 3603, 46_000), false);
  station.sensor = sensorWith(400_000);
  assert.equal(forwards(station, 3604, 46_000), true);
});
