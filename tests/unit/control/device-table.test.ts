import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceCsv } from '../../../control/fleet/device-files/device-table.ts';

const ids = (text: string) => parseDeviceCsv(text).rows.map(({ line, device }) => [line, device.device]);
const mistakes = (text: string) =>
  parseDeviceCsv(text).mistakes.map(({ line, column, detail }) => `${line} ${column ?? '-'}: ${detail}`);

test('tables as people and spreadsheets save them', () => {
  const expected = [
    [2, 'a'],
    [3, 'b'],
  ];
  for (const text of [
    'id,name\na,Roof\nb,Tower\n',
    'id;name\r\na;Roof\r\nb;Tower',
    'ID\tName\ra\tRoof\rb\tTower\r',
    '"Device ID","name"\n"a","Roof"\n"b","Tower"\n\n,,\n',
  ]) {
    assert.deepEqual(ids(text), expected, JSON.stringify(text));
  }
  assert.deepEqual(ids('Our devices,\n\nid,name\na,Roof'), [[4, 'a']]);
  assert.deepEqual(ids('id,name\na,"Roof\nSouth"\nb,x').at(-1), [4, 'b']);
  assert.deepEqual(ids('sep=|\nid|name\na|x'), [[3, 'a']]);
});

test('an empty cell takes away what may be absent, and leaves the rest', () => {
  const [row] = parseDeviceCsv('id,name,site,class,status,tags,lat,lon\na,,,,,,,\n').rows;
  assert.deepEqual(row?.device, { device: 'a', name: null, site: null, tags: [], keys: [] });
});

test('a number may be absent in other words, and metres may have their unit', () => {
  const [row] = parseDeviceCsv('id,lat,lon,altitude_m\na,n/a,NaN,12.5 m').rows;
  assert.deepEqual(row?.device, { device: 'a', alt_m: 12.5, keys: [] });
});

test('each mistake is named by its line and column, with what to write', () => {
  assert.deepEqual(mistakes('id,lattitude\na,1'), ['1 lattitude: is not a device column: did you mean latitude?']);
  assert.deepEqual(mistakes('id,lat,Latitude\na,1,1')[0], '1 Latitude: duplicates the column lat: keep one');
  assert.deepEqual(mistakes('id,Class\na,flying'), ['2 Class: must be fixed or mobile']);
  assert.deepEqual(mistakes('id,lat,lon\na,19.43W,1'), ['2 lat: 19.43W is a longitude: are lat and lon swapped?']);
  assert.deepEqual(mistakes('id,lat\n,1\nTotal,1'), [
    '2 id: is empty: every device needs an id or a name',
    '3 id: Total is not a device: remove this line',
  ]);
  assert.deepEqual(mistakes('id\na\nb\na'), ['4 id: a is already on line 2: keep one']);
  assert.match(mistakes('site,lat\nRoof,1')[0] ?? '', /^1 -: there is no header row with column names/);
  assert.deepEqual(parseDeviceCsv('id,notes\na,x').ignored, ['notes']);
});

const positions = (text: string) => {
  assert.deepEqual(mistakes(text), []);
  return parseDeviceCsv(text).rows.map(({ device: { lat, lon } }) => [lat, lon]);
};

test('cells that are shifted by unquoted commas are refused', () => {
  assert.match(
    mistakes('id,name,lat,lon\na,Quay,19,43,-99,13').join(),
    /^2 -: has 6 cells, but the header has 4: write/,
  );
  assert.match(mistakes('id,lat,lon,site,owner\na,47,49,19,04,,').join(), /has 7 cells, but the header has 5/);
  assert.match(mistakes('id,lat,lon,,\na,47,49,19,04').join(), /has 5 cells, but the header has 3/);
  assert.match(mistakes('id,name\na,Roof, south').join(), /has 3 cells.*double quotes/);
  assert.deepEqual(positions('id,lat,lon\na,47,19,,'), [[47, 19]]);
});

test('headers with units or in Spanish, and degrees with minutes', () => {
  for (const text of [
    'id,Latitude (deg),Longitude [°]\na,19.43,-99.13',
    'Estaciones, 2026\nid;nombre;latitud;longitud\na;Torre;19,43;-99,13',
    'id;lat;lon\na;19,430;-99,130',
    `id;lat;lon\na;19°25'48"N;99°07'48"W`,
    `id;lat;lon\na;N 19º 25,8′;-99° 7.8'`,
    'id;Latitud;Longitud\na;19.43 N;99.13 O',
  ]) {
    assert.deepEqual(positions(text), [[19.43, -99.13]], text);
  }
  assert.deepEqual(parseDeviceCsv('id,name,nombre,Altitude (ft)\na,b,c,1').ignored, ['nombre', 'Altitude (ft)']);
});

test('a doubtful coordinate is refused, not guessed', () => {
  assert.match(mistakes('id,lat,lon\na,-99.13,19.43').join(), /^2 lat: .*are lat and lon swapped\?$/);
  assert.match(mistakes('id,lat,lon\na,48 N,11 O').join(), /O means west or east/);
  assert.match(mistakes(`id,lat,lon\na,19°75',1`).join(), /60 or more minutes/);
  assert.match(mistakes('id,lat,lon\na,-19 N,1').join(), /either a sign or one letter/);
});

test('names stand in for ids, and a site has the limit of the API', () => {
  assert.deepEqual(ids('Nombre\nCámara 1'), [[2, 'camara-1']]);
  assert.deepEqual(mistakes('name\nRoof\nRoof'), ['3 name: Roof is already on line 2: rename one, or give them ids']);
  assert.match(mistakes(`id,site\na,${'x'.repeat(101)}`).join(), /^2 site: .*100/);
});
