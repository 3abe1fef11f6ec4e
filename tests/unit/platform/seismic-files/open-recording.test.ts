import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { ChannelEncoder } from '../../../../core/seismic-formats/miniseed/channel-encoder.ts';
import { groupByStation } from '../../../../core/seismic-formats/station-tree.ts';
import { writeStationXml } from '../../../../core/seismic-formats/station-xml.ts';
import { openSeismicRecording } from '../../../../platform/seismic-files/open-recording.ts';
import { recordingPacks } from '../../../../platform/seismic-files/recording-packs.ts';
import {
  COUNTS_PER_UNIT,
  miniseedRecord,
  RECORD_START_US,
  stationXml,
  temporaryFolderWith,
  type FolderContent,
} from '../../../support/miniseed-folder.ts';
import { toMiniseed3 } from '../../../support/seedlink.ts';

/** `values` are in counts of the default sensitivity. */
function read(files: FolderContent, metric = 'acc_z') {
  using folder = temporaryFolderWith(files);
  const recording = openSeismicRecording(folder.path, { fromUs: -Infinity, toUs: Infinity });
  const readings = [...recordingPacks(recording)].flatMap((pack) => pack.readings.filter((r) => r.metric === metric));
  return {
    notes: recording.notes.join('\n'),
    values: readings.map(({ value }) => value * COUNTS_PER_UNIT),
    timesUs: readings.map(({ timeUs }) => timeUs - RECORD_START_US),
  };
}

const INVENTORY = stationXml({});
const RECORD = miniseedRecord([1, 2]);
/** One frame: control word, first and last sample, and four differences of 8 bits. */
const steim = (encoding: number, last: number): Buffer =>
  miniseedRecord([1 << 24, 100, last, 0x0001fe03], { encoding, samples: 4 });

test('integers, floats and Steim frames decode in either byte order, and NaN is a gap', () => {
  for (const [data, values] of [
    [miniseedRecord([-70_000, 3], { little: true }), [-70_000, 3]],
    [miniseedRecord([0x0001fffe], { encoding: 1, samples: 2 }), [1, -2]],
    [miniseedRecord([0.5, NaN, -2], { encoding: 4, little: true }), [0.5, -2]],
    [steim(10, 102), [100, 101, 99, 102]],
    [steim(11, 102), [100, 101, 99, 102]],
    [
      miniseedRecord([0x03c00000, 2 ** 31 - 1, -(2 ** 31), 0, 1], { encoding: 10, samples: 2 }),
      [2 ** 31 - 1, -(2 ** 31)],
    ],
  ] as const) {
    assert.deepEqual(read({ data, xml: INVENTORY }).values, values);
  }
});

test('a file may mix miniSEED 2 and 3, and a wrong length in version 3 does not hide later records', () => {
  const [first, last] = [0, 2].map((second) => toMiniseed3(miniseedRecord([second], { second, little: true })));
  const data = [first!, miniseedRecord([1], { second: 1 }), last!];
  assert.deepEqual(read({ data, xml: INVENTORY }).values, [0, 1, 2]);
  assert.deepEqual(read({ data: [...data, last!.subarray(0, 90)], xml: INVENTORY }).values, [0, 1, 2]);
  assert.throws(() => read({ data: [first!.fill(9, 37, 38), last!], xml: INVENTORY }), /at byte 0 is truncated/);
});

test('times include the exact rate, the microseconds and a correction that is not yet applied', () => {
  const data = miniseedRecord([1, 2]);
  data.writeInt32BE(30, 40);
  data.writeUInt16BE(56, 50);
  data.write('03e9004000f90000' + '0064000041a00000', 56, 'hex');
  assert.deepEqual(read({ data, xml: INVENTORY }).timesUs, [2993, 52_993]);
  data[36] = 0x02;
  assert.deepEqual(read({ data, xml: INVENTORY }).timesUs, [-7, 49_993]);
});

test('records are merged across subfolders: duplicates count once, gaps stay, logs and other files are noted', () => {
  const log = miniseedRecord([0x41424344], { id: 'XX.A..LOG', rateHz: 0, encoding: 0 });
  const { values, timesUs, notes } = read({
    '2020/XX/A/HNZ.D/XX.A..HNZ.D.2020.032': [miniseedRecord([9], { second: 5 }), log, RECORD, Buffer.alloc(512)],
    'later/copy/of/the/first/record': miniseedRecord([1, 2, 3]),
    'notes.txt': 'Field notes',
    xml: INVENTORY,
  });
  assert.deepEqual(values, [1, 2, 3, 9]);
  assert.deepEqual(timesUs, [0, 100_000, 200_000, 5_000_000]);
  for (const note of [/notes\.txt/, /logs.*XX\.A\.\.LOG/, /gaps/, /duplicates/]) assert.match(notes, note);
});

test('each record is scaled by the response and unit of its epoch', () => {
  const xml = stationXml(
    { sensitivity: 2 * COUNTS_PER_UNIT, unit: 'cm/s**2', dates: 'endDate="2020-02-01T00:00:05"' },
    { sensitivity: 4, unit: 'NM/S/S', dates: 'startDate="2020-02-01T01:00:05+01:00"' },
  );
  const data = [miniseedRecord([200]), miniseedRecord([2e9], { second: 5 })];
  assert.deepEqual(read({ data, xml }).values, [1, 0.5 * COUNTS_PER_UNIT]);
});

test('a station uses its accelerometer before its seismometer, and the dip finds the vertical', () => {
  const codes = ['HHZ', 'HN1', 'HN2', 'HN3'];
  const data = codes.map((code, index) => miniseedRecord([index + 5], { id: `XX.A..${code}` }));
  const xml = stationXml({ code: 'HHZ', unit: 'm/s' }, { code: 'HN1', dip: -90 }, { code: 'HN2' }, { code: 'HN3' });
  const metrics = ['vel_z', 'acc_z', 'acc_x', 'acc_y'];
  assert.deepEqual(
    metrics.map((metric) => read({ data, xml }, metric).values),
    [[], [6], [7], [8]],
  );
  assert.deepEqual(read({ data: data.slice(0, 1), xml }, 'vel_z').values, [5]);
});

test('StationXML is read with a byte order mark, as UTF-16 or Latin-1, and with prefixes', () => {
  const xml = stationXml({ sensitivity: 2 * COUNTS_PER_UNIT });
  for (const variant of [
    `\ufeff${xml.replaceAll('\n', '\r\n')}`,
    Buffer.from(`\ufeff${xml}`, 'utf16le'),
    Buffer.from(`<?xml version="1.0" encoding="ISO-8859-1"?><!-- México -->${xml}`, 'latin1'),
    xml.replace(/<(\/?)/g, '<$1s:').replace('xmlns', 'xmlns:s'),
  ]) {
    assert.deepEqual(read({ data: RECORD, variant }).values, [0.5, 1]);
  }
});

test("Telltale's own export reads back within a count and half a sample", () => {
  const sentUs = Array.from({ length: 500 }, (_, index) => Math.round(37 + (index * 1e6) / 30.1));
  const epoch = { startMs: RECORD_START_US / 1000, endMs: null };
  const channels = ['1', '2', '3'].map((code) => ({
    network: 'XX',
    station: 'A',
    location: '',
    channel: `BN${code}`,
    device: 'a',
    deviceName: 'R&D',
    ...({ metric: 'acc', metricId: 1, sensor: 'accelerometer', unit: 'm/s2', countsPerUnit: 1e6 } as const),
    // A short-lived rate gets no epoch of its own.
    rateHz: 50,
    azimuth: null,
    dip: null,
    position: { lat: 1, lon: 2, altitudeM: null },
    ...epoch,
    stationEpoch: epoch,
    isMobile: false,
    isTest: false,
  }));
  const data = channels.flatMap((channel, axis) => {
    const encoder = new ChannelEncoder({ ...channel, nominalRateHz: 31.25, windows: [{ fromUs: 0, toUs: Infinity }] });
    const timesUs = Float64Array.from(sentUs, (us) => RECORD_START_US + us);
    const values = Float64Array.from(sentUs, (us) => axis + Math.sin(us));
    return [...encoder.push([{ timesUs, values }]), ...encoder.end()].map((part) => Buffer.from(part));
  });
  const { values, timesUs, notes } = read({
    data,
    xml: [...writeStationXml(groupByStation(channels), 'response', 0)].join(''),
  });
  assert.deepEqual([values.length, notes], [sentUs.length, '']);
  for (const [index, us] of sentUs.entries()) {
    assert.ok(Math.abs(Number(values[index]) / COUNTS_PER_UNIT - 2 - Math.sin(us)) <= 1e-6);
    assert.ok(Math.abs(Number(timesUs[index]) - us) <= 0.5e6 / 30.1);
  }
});

test('a file that is still being written is read up to its last complete record, with a note', () => {
  for (const length of [3, 47, 50, 200, 255]) {
    const { values, notes } = read({ data: [RECORD, RECORD.subarray(0, length)], xml: INVENTORY });
    assert.deepEqual(values, [1, 2]);
    assert.match(notes, /^Skipped the incomplete last record .*data\.$/m);
  }
  assert.deepEqual(read({ monday: RECORD, tuesday: RECORD.subarray(0, 100), xml: INVENTORY }).values, [1, 2]);
});

test('bad input names the file, the cause and the fix', () => {
  const overlong = Buffer.from(RECORD).fill(12, 54, 55);
  const entity = `<!DOCTYPE x [<!ENTITY e SYSTEM "other.txt">]>${INVENTORY.replace('M/S**2', '&e;')}`;
  for (const [files, message] of [
    [{ data: [RECORD, overlong, RECORD] }, /data: .* at byte 256 is truncated: it has 512 of 4096 .* again/],
    [{ data: RECORD.subarray(0, 200) }, /has no usable channel[^]*incomplete last record.*data/],
    [{ data: steim(11, 103) }, /data: .* Steim-2 data fails the integrity check/],
    [{ data: miniseedRecord([], { samples: 99 }) }, /data: .* does not hold the 99 samples/],
    [{ data: miniseedRecord([1], { encoding: 30 }) }, /data: .* unsupported encoding 30\. Convert/],
    [{ xml: stationXml() }, /data: channel XX\.A\.\.HNZ has no response: no StationXML file lists it\. Add/],
    [{ xml: INVENTORY.replace(/<Response>[^]*<\/Response>/, '') }, /data: .* no response: .*xml gives no sensitivity/],
    [
      { xml: stationXml({ dates: 'endDate="2019-01-01"' }) },
      /xml has no epoch for it at 2020-02-01\S+ Request StationXML for that time/,
    ],
    [{ xml: stationXml({ unit: 'V' }) }, /xml for the unit "V"\. Give one for acceleration/],
    [{ xml2: stationXml({ sensitivity: 1e5 }) }, /Correct[^]*xml gives 33554400 counts .*xml2 gives 100000 counts/],
    [{ xml2: INVENTORY.replaceAll('>10<', '>11<') }, /xml gives .* at 10, 20, and .*xml2 gives .* at 11, 20/],
    [{ data2: miniseedRecord([0.1, 0.2], { encoding: 4 }) }, /data and .*data2 have different samples for .*HNZ/],
    [{ data: miniseedRecord([1], { id: 'XX.A.00.HNZ' }) }, /If it is XX\.A\.\.HNZ, which is listed/],
    [{ xml: INVENTORY.slice(0, -30) }, /xml is truncated or not well-formed/],
    [{ xml: entity, 'other.txt': 'M/S**2' }, /xml is truncated or not well-formed XML \(entity not found/],
    [{ xml: INVENTORY.padEnd(20e6 + 1) }, /xml is larger than 20 MB\. Request/],
    [{ xml: '000001V 010' }, /xml is a dataless or full SEED volume\. Replace/],
    [{ data: gzipSync(RECORD) }, /data is compressed with gzip\. Unpack/],
    [{ data: 'PK\u0003\u0004' }, /data is a ZIP archive\. Unpack/],
    [{ 'a.mseed': 'Error 404' }, /a\.mseed is truncated or not miniSEED/],
    [{ sds: [Buffer.alloc(256), RECORD] }, /sds is damaged or an archive/],
    [{ 'a.mseed': '' }, /a\.mseed is empty, as after a request/],
    [{ data: 'text' }, /has no miniSEED files\. Put/],
  ] as const) {
    assert.throws(() => read({ data: RECORD, xml: INVENTORY, ...files }), { name: 'CommandFailure', message });
  }
  assert.throws(() => read({}), /is empty\. Put/);
});

test('too many records or files are refused, and only records in the period count', () => {
  const data = [0, 1, 2].map((second) => miniseedRecord([1, 2], { second }));
  using folder = temporaryFolderWith({ data, xml: INVENTORY });
  const open = (records: number, entries: number, fromUs = -Infinity) =>
    openSeismicRecording(folder.path, { fromUs, toUs: Infinity }, { records, entries });
  assert.throws(() => open(2, 2), /more than 2 miniSEED records\. Select a shorter period/);
  assert.throws(() => open(3, 1), /more than 1 files and folders\. Name one of its subfolders/);
  assert.equal(open(2, 2, RECORD_START_US + 1e6).stations.length, 1);
});

test('copies of an inventory may differ in unit, rounding and level of detail', () => {
  const copies = {
    a: INVENTORY.replace(/<Response>[^]*<\/Response>/, ''),
    b: INVENTORY,
    c: stationXml({ sensitivity: 0.010001 * COUNTS_PER_UNIT, unit: 'cm/s**2' }),
  };
  assert.deepEqual(read({ data: RECORD, ...copies }).values, [1, 2]);
});

test('a channel whose metadata is contradicted does not vote, and is named', () => {
  const steady = (count: number) => miniseedRecord(Array<number>(10).fill(count));
  const seismometer = miniseedRecord([5, 6], { id: 'XX.A..HHZ' });
  const later = 'startDate="2020-01-01"';
  const stages = [
    [0.5, 'V'],
    [4e5, 'COUNTS'],
  ] as const;
  for (const [epochs, data, conflict] of [
    [[{}, { sensitivity: 25_000, dates: later }], RECORD, /two descriptions .* gives 25000 counts/],
    [[{ rateHz: 50 }, { rateHz: 10, dates: later }], RECORD, /two descriptions .* 10 Hz .* 50 Hz/],
    [[{ rateHz: 200 }], RECORD, /sends 10 Hz, but is listed with 200 Hz/],
    [[{ sensitivity: 1500, outputUnit: 'V' }], RECORD, /1500 V per M.*needs one in counts/],
    [[{ unit: 'M/S' }], RECORD, /code of an accelerometer \(N\), but a sensitivity for velocity/],
    [[{ sensitivity: 4e5, stages }], RECORD, /400000 counts .* stages multiply to 200000/],
    [[{ sensitivity: 1.02 }], RECORD, /too low for any digitiser/],
    [[{ sensitivity: 4e5, unit: 'nm/s**2' }], RECORD, /too high for any sensor/],
    [[{ sensitivity: 1 }], RECORD, /whole counts, but a sensitivity of 1 count/],
    [[{ sensitivity: 400 }], steady(46_000), /reads over 50 m\/s²/],
  ] as const) {
    const files = { data, seismometer, xml: stationXml(...epochs, { code: 'HHZ', unit: 'M/S' }) };
    const { values, notes } = read(files, 'vel_z');
    assert.deepEqual(values, [5, 6]);
    assert.match(notes, new RegExp(`^Skipped XX.A..HNZ: it .*${conflict.source}`, 'm'));
  }
  const stagesOnly = stationXml({ stages: [[1500, 'V']] }).replace(
    /<InstrumentSensitivity>[^]*?<InputUnits>/,
    '<InstrumentSensitivity><InputUnits>',
  );
  assert.throws(() => read({ data: RECORD, stagesOnly }), /no usable channel\. Correct[^]*1500 V per/);
});

test('a channel far from its own station is a conflict, unless the station has no position', () => {
  const withStationAt = (lat: number | string, lon: number) => ({
    data: RECORD,
    xml: INVENTORY.replace('>10<', `>${lat}<`).replace('>20<', `>${lon}<`),
  });
  assert.throws(
    () => read(withStationAt(11, 20)),
    /XX\.A\.\.HNZ: it is at 10, 20, but its station is 111 km away, at 11, 20/,
  );
  for (const files of [withStationAt(10.1, 20), withStationAt(0, 0), withStationAt('unknown', 20)])
    assert.deepEqual(read(files).values, [1, 2]);
});

test('stations that lie far from the rest, or share a position, get a note', () => {
  const notesAt = (...latitudes: readonly number[]): string => {
    const files = latitudes.flatMap((lat, index) => [
      [`data${index}`, miniseedRecord([1, 2], { id: `XX.S${index}..HNZ` })] as const,
      [`xml${index}`, INVENTORY.replace('"A"', `"S${index}"`).replaceAll('>10<', `>${lat}<`)] as const,
    ]);
    return read(Object.fromEntries<string | Buffer>(files)).notes.replace(/.*1 of 3 axes.*\n?/g, '');
  };
  assert.match(notesAt(-41, 41.1, -41.2), /minus sign.*: XX\.S1 at 41\.1, 20; XX\.S0 at -41, 20 with 1 more\.$/);
  assert.match(notesAt(41, 41.1, 41), /same position.*: XX\.S0, XX\.S2\.$/);
  assert.equal(notesAt(30, 38, 34), '');
});

test('metadata that is unusual but consistent is no conflict', () => {
  const change = '"2020-02-01T00:00:00.150"';
  for (const [epochs, data] of [
    [[{ code: 'HLZ', outputUnit: 'count' }], miniseedRecord([1], { id: 'XX.A..HLZ' })],
    [
      [
        {
          sensitivity: -2e5,
          stages: [
            [0.35, 'V'],
            [4e5, 'COUNTS'],
          ],
        },
      ],
      RECORD,
    ],
    [[{ sensitivity: 2e5, stages: [[0.5, 'V']] }], RECORD],
    [[{ sensitivity: 1, outputUnit: 'm/s**2' }], miniseedRecord([0.01, -0.2], { encoding: 4 })],
    [[{ sensitivity: 104, rateHz: 10.4 }], miniseedRecord([1, 2e9, 1])],
    [[{ dates: `endDate=${change}` }, { sensitivity: 1e5, dates: `startDate=${change}` }], RECORD],
    [[{}, { sensitivity: 1.02, dates: 'endDate="2019-01-01"' }], RECORD],
  ] as const) {
    assert.doesNotMatch(read({ data, xml: stationXml(...epochs) }).notes, /Skipped/);
  }
});

test('samples that would mislead get a note, and ordinary ones none', () => {
  const zeros = Array.from({ length: 10 }, () => 0);
  const xml = stationXml({ sensitivity: 1e5 });
  for (const [data, note] of [
    [miniseedRecord([0.01, -0.2], { encoding: 4 }), /already corrected/],
    [miniseedRecord([5000, NaN], { encoding: 4 }), /NaN samples/],
    [miniseedRecord([5001, 5000, ...zeros]), /filled with zeros/],
    [miniseedRecord([...zeros, 5000, 5001]), /filled with zeros/],
    [[RECORD, miniseedRecord([7, 8])], /overlaps whose samples differ/],
    [miniseedRecord([5000, 100, ...zeros, -100, 5000]), /^$/],
    [miniseedRecord([5000.5, 0.25], { encoding: 4 }), /^$/],
  ] as const)
    assert.match(read({ data, xml }).notes.replace(/.*1 of 3 axes.*\n?/, ''), note);
});

test('a clock correction of less than a sample loses none, and is neither a gap nor an overlap', () => {
  const first = miniseedRecord([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  for (const correction of [-700, 700]) {
    const second = miniseedRecord([11], { second: 1 });
    second.writeInt32BE(correction, 40);
    const { values, notes } = read({ data: [first, second], xml: INVENTORY });
    assert.deepEqual([values.length, /gaps|overlaps/.test(notes)], [11, false]);
  }
});

test('a broken link is skipped, unless its name is that of miniSEED', () => {
  using folder = temporaryFolderWith({ data: RECORD, xml: INVENTORY });
  const openWithLink = (name: string) => {
    symlinkSync('nowhere', join(folder.path, name));
    return openSeismicRecording(folder.path, { fromUs: -Infinity, toUs: Infinity });
  };
  assert.match(openWithLink('latest').notes.join(), /broken links: .*latest/);
  assert.throws(() => openWithLink('a.mseed'), /a\.mseed is a broken link/);
});

test('a fragment does not displace a complete sensor, and a seismometer that is not needed may lack a response', () => {
  const velocity = miniseedRecord([5, 6, 7, 8, 9], { id: 'XX.A..HHZ' });
  const xml = stationXml({}, { code: 'HHZ', unit: 'M/S' });
  assert.deepEqual(read({ data: [RECORD, velocity], xml }, 'vel_z').values, [5, 6, 7, 8, 9]);
  const { values, notes } = read({ data: [RECORD, velocity], xml: INVENTORY.replace(/>[12]0</g, '>0<') });
  assert.deepEqual(values, [1, 2]);
  assert.match(notes, /Skipped seismometer channels.*HHZ[^]*probably a placeholder/);
});

test('channels of one sensor that follow each other in different bands are joined, and simultaneous ones are not', () => {
  const xml = stationXml({}, { code: 'BNZ' });
  const fast = miniseedRecord([1, 2, 3], { rateHz: 100 });
  const slow = (second: number) => miniseedRecord([7, 8], { id: 'XX.A..BNZ', second });
  const { values, notes } = read({ data: [fast, slow(1), miniseedRecord([9], { rateHz: 100, second: 2 })], xml });
  assert.deepEqual(values, [1, 2, 3, 7, 8, 9]);
  assert.doesNotMatch(notes, /Skipped/);
  assert.match(read({ data: [fast, slow(0)], xml }).notes, /Skipped XX\.A\.\.HNZ: a station votes with one sensor/);
});

test('a faster record that starts after the last slow sample is not an overlap', () => {
  const fast = miniseedRecord([7, 8], { rateHz: 20 });
  fast.writeInt32BE(1500, 40);
  const { values, notes } = read({ data: [RECORD, fast], xml: INVENTORY });
  assert.deepEqual([values, /overlaps/.test(notes)], [[1, 2, 7, 8], false]);
});

test('a test station gets a note, and a station that moved says when', () => {
  const xml = INVENTORY.replace('<Channel', '<Site><Name>[TEST] Roof</Name></Site><Channel');
  assert.match(read({ data: RECORD, xml }).notes, /test or exercise.*: XX\.A\./);
  const moved = stationXml({ dates: 'startDate="2020-02-01T00:00:04"' }).replaceAll('>10<', '>11<');
  const data = [RECORD, miniseedRecord([3], { second: 5 })];
  const before = stationXml({ dates: 'endDate="2020-02-01T00:00:04"' });
  assert.match(read({ data, before, moved }).notes, /XX\.A moved at 2020-02-01T00:00:04/);
});
