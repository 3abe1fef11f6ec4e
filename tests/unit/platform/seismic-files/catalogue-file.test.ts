import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readCatalogueFile } from '../../../../platform/seismic-files/catalogue-file.ts';
import { temporaryFolderWith } from '../../../support/miniseed-folder.ts';

function read(content: string) {
  using folder = temporaryFolderWith({ catalogue: content });
  return readCatalogueFile(join(folder.path, 'catalogue'));
}

const originOf = (id: string, lat: string) =>
  `<origin publicID="${id}"><time><value>2020-02-01T10:00:00.5Z</value></time><latitude><value>${lat}</value></latitude><longitude><value>174</value></longitude><depth><value>12500</value></depth></origin>`;
const magnitudeOf = (id: string, value: number) =>
  `<magnitude publicID="${id}"><mag><value>${value}</value></mag></magnitude>`;

test('QuakeML gives the preferred origin and magnitude, and names the line of a bad event', () => {
  const catalogue = read(`\ufeff<?xml version="1.0"?>
<q:quakeml xmlns:q="http://quakeml.org/xmlns/quakeml/1.2" xmlns="http://quakeml.org/xmlns/bed/1.2"><eventParameters publicID="p">
<event publicID="smi:a/1"><type>other</type><description><text>Cook &lt;b&gt;Strait</text></description>${originOf('first', '0')}${originOf('o', '-41.5')}${magnitudeOf('first', 4)}${magnitudeOf('m', 5.2)}<preferredOriginID>o</preferredOriginID><preferredMagnitudeID>m</preferredMagnitudeID></event>
<event publicID="bad">${originOf('o', 'north')}${magnitudeOf('m', 4)}</event>
<event publicID="gone"><type>not existing</type></event>
</eventParameters></q:quakeml>`);
  const origin = { time_us: Date.UTC(2020, 1, 1, 10, 0, 0, 500) * 1000, lat: -41.5, lon: 174, depth_m: 12_500 };
  assert.deepEqual(catalogue, {
    earthquakes: [{ id: 'smi:a/1', origin, magnitude: 5.2, region: 'Cook <b>Strait' }],
    unusable: [
      { id: 'bad', defects: ['position'], line: 4, timeMs: origin.time_us / 1000, position: undefined, magnitude: 4 },
    ],
    dismissed: [{ id: 'gone', type: 'not existing' }],
  });
});

test('an empty file is an empty catalogue, and another format is refused with the fix', () => {
  assert.deepEqual(read('').earthquakes, []);
  assert.throws(
    () => read('time,latitude,longitude\n2020,1,2'),
    /no column "eventid"\. Give QuakeML, or .* format=text/,
  );
  assert.throws(() => read('<html></html>'), /is XML, but not QuakeML/);
});
