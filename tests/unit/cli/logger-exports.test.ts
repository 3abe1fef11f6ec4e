import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadingsFileOptions, WantedMetrics } from '../../../cli/alerting/backtest/readings/options.ts';
import { ReadingsCsvFormatter } from '../../../core/records/readings-csv.ts';
import { parseReadingsFile } from '../../support/readings-file.ts';

const WANTED: WantedMetrics = new Map([['temperature', 'Cel']]);
const MADRID = { timeZone: 'Europe/Madrid' };

const parse = (lines: readonly string[], options: ReadingsFileOptions = MADRID, wanted = WANTED) =>
  parseReadingsFile(lines.join('\r\n'), 'f', options, wanted);
const read = (...args: Parameters<typeof parse>): string[] =>
  parse(...args).readings.map(({ timeUs, value }) => `${new Date(timeUs / 1000).toISOString().slice(0, 16)} ${value}`);

test('the layouts of loggers and spreadsheets give the same reading', () => {
  for (const lines of [
    [
      '"Plot Title: Cooler"',
      '"#","Date Time, GMT-05:00","Temp, °F (LGR S/N: 1)","Stopped"',
      '1,11/20/26 07:30:00 AM,40.1,',
      '2,11/20/26 07:31:07 AM,,Logged',
    ],
    ['#,Date-Time (CET),Ch: 1 - Temperature   (°C),Dew Point (°C)', '1,11/20/2026 1:30 p.m.,4.5,1'],
    [
      'Cooler,Time,Celsius(°C),High Alarm,Humidity(%rh),dew point(°C),Serial Number',
      '1,20/11/2026 13:30:00,4.5,8,50,1,123',
    ],
    [
      'Timestamp for sample frequency every 1 min,Temperature_Fahrenheit,Relative_Humidity',
      '2026-11-20 13:30:00,40.1,50',
    ],
    ['"Observed","Temperature (°F)"', '"2026-11-20 01:30PM","40.1"'],
    ['Index\tDate\tTime\tReadings (ºC)', '1\t20/11/2026\t13:30:00\t4,5'],
    [
      'Start time;20.11.2026 13:30',
      'Time zone;CET',
      '',
      'Datum;Uhrzeit;Kanal 1',
      ';;°C',
      '20.11.26;13:30;4,5',
      'Mittelwert;;4,5',
    ],
    ['Index,Date,Time,Temp (°C)', '1,20-Nov-2026,13:30:00,4.5'],
    ['No.,Time,Temperature℃', '1,46346.5625,4.5', 'Max,9.5,9.5'],
    ['Päivä;Aika;Lämpötila (°C)', '20.11.2026;13.30;4,5'],
    ['Date,Time,Temp', '11/20/2026,1330,4.5'],
    ['Date;Time;Temp', '46346;0,5625;4,5'],
    ['Zeit;Temp. Soll;Raumtemperatur;End Of File', '20.11.2026 13:30 Uhr;5;4,5;1'],
    ['parameter_code,time,value,unit_of_measure', '00010,2026-11-20 12:30:00+00:00,40.1,degF'],
    ['device,timestamp,temp', 'd,1795177800,4.5'],
    ['Readings of November', 'device,metric,time,value,unit', 'd,temperature,2026-11-20 13:30,40.1,F', 'Total,,,40.1,'],
    ['device;metric;time;value;unit', 'd;temperature;46346,5625;4,5;°C'],
  ]) {
    assert.deepEqual(read(lines), ['2026-11-20T12:30 4.5'], lines.join('\n'));
  }
});

test('the notes say how each column, the times and each other line were read', () => {
  const lines = ['Time (UTC+02:00),Temp C,RH (%),Battery', '11/20/26 12:00 AM,4,50,3', 'Average,4,50,3'];
  const { readings, notes } = parse(lines, { ...MADRID, device: 'd' }, new Map([...WANTED, ['humidity', '%RH']]));
  const common = { device: 'd', timeUs: Date.parse('2026-11-19T22:00Z') * 1000 };
  assert.deepEqual(
    readings.toSorted((a, b) => a.value - b.value),
    [
      { ...common, metric: 'temperature', value: 4, unit: 'Cel' },
      { ...common, metric: 'humidity', value: 50, unit: '%RH' },
    ],
  );
  assert.deepEqual(
    [...notes],
    [
      'the header is line 1; cells are separated by commas',
      'the device is d',
      'column "Time (UTC+02:00)": time',
      'column "Temp C": temperature in Cel',
      'column "RH (%)": humidity in %RH',
      'column "Battery": not used',
      'times are read as mdy in UTC+02:00',
      'line 3 is not a reading',
      'the rows are from 2026-11-19T22:00:00Z to 2026-11-19T22:00:00Z',
    ],
  );
});

test('the hour that repeats is told apart by the order of the rows, oldest or newest first', () => {
  const rows = ['01:30', '02:00', '02:30', '02:00', '02:30', '03:00'].map((time, at) => `2026-10-25 ${time},${at}`);
  const expected = ['24T23:30', '25T00:00', '25T00:30', '25T01:00', '25T01:30', '25T02:00'].map(
    (time, at) => `2026-10-${time} ${at}`,
  );
  for (const ordered of [rows, rows.toReversed()]) assert.deepEqual(read(['Time,Temperature', ...ordered]), expected);
});

test('options settle the order of a date and a fixed offset, and small numbers stay Unix times', () => {
  const lines = ['Time,Temperature', '03/04/26 10:00,4'];
  assert.deepEqual(read(lines, { timeZone: 'UTC-03:30', dateOrder: 'dmy' }), ['2026-04-03T13:30 4']);
  assert.deepEqual(read(lines, { ...MADRID, dateOrder: 'mdy' }), ['2026-03-04T09:00 4']);
  assert.deepEqual(read(['device,metric,time,value', 'd,t,60,1', 'd,t,46380,2'], {}), [
    '1970-01-01T00:01 1',
    '1970-01-01T12:53 2',
  ]);
});

test("Telltale's own export is read with either separator, without its texts", () => {
  const series = { device: 'd', deviceName: 'Fridge; "one"', name: 'temperature', unit: 'Cel' };
  const rows = [4.125, 'v1.2', null].map((value, at) => ({
    series,
    timeUs: 1795177800e6 + at * 60e6,
    value,
    sum: null,
  }));
  for (const separator of ['comma', 'semicolon'] as const) {
    const csv = new ReadingsCsvFormatter('Europe/Madrid', separator, true);
    assert.deepEqual(read([csv.header.slice(1) + csv.format(rows)], {}), [
      '2026-11-20T12:30 4.125',
      '2026-11-20T12:31 NaN',
      '2026-11-20T12:32 NaN',
    ]);
  }
});

test('what would need a guess is refused with its line and the fix', () => {
  for (const [lines, options, why] of [
    [['Time,Temp', '03/04/26 10:00,4'], MADRID, /line 2.*\n.*is ambiguous: add --date-order/],
    [['Time,Temp', '2026-03-04 10:00,4'], {}, /line 2.*\n.*has no time zone.*--time-zone/],
    [['Time (GMT 05:00),Temp', '2026-03-04 10:00,4'], {}, /has no time zone/],
    [['device,metric,time,value', 'd,t,46346.5,4'], {}, /line 2.*\n.*is a spreadsheet's date.*--time-zone/],
    [['Time,Temp', '2026-03-29 02:30,4'], MADRID, /does not exist in Europe\/Madrid.*--time-zone UTC/],
    [['Time,Temp', '20/11/26 10:00,4', '11/21/26 10:00,4'], MADRID, /line 3.*\n.*is not a valid date/],
    [['Time,Temp', '2026-03-04 10:00,4,5'], MADRID, /line 2.*\n.*more cells than the header/],
    [['Time,Temp 1,Temp 2', '2026-03-04 10:00,4,5'], MADRID, /"Temp 1" and "Temp 2" both fit temperature/],
  ] as const) {
    assert.throws(() => parse(lines, options), { name: 'CommandFailure', message: why });
  }
});

test('a second column of temperatures is not passed over quietly', () => {
  const { notes } = parse(['Time,Internal Temp (°C),Probe (°C),Dew point (°C)', '2026-11-20 13:30,4,12,1']);
  assert.deepEqual(
    [...notes].filter((note) => note.includes('NOT TESTED')).map((note) => note.split(':')[0]),
    ['column "Probe (°C)"'],
  );
});

const LEVEL: WantedMetrics = new Map([['level', 'm']]);
const POWER: WantedMetrics = new Map([['power', 'W']]);
const DOOR: WantedMetrics = new Map([['door', undefined]]);
const T1 = '2026-11-17T09:00:00Z';
const T2 = '2026-11-17T09:10:00Z';
const T3 = '2026-11-17T09:20:00Z';
const T4 = '2026-11-17T09:30:00Z';

const assign = (name: string, value: string) => [{ name, value }];
/** Each reading as its device, time of day in UTC, and value. */
const readDevices = (...args: Parameters<typeof parse>): string[] =>
  parse(...args).readings.map(
    ({ device, timeUs, value }) => `${device} ${new Date(timeUs / 1000).toISOString().slice(11, 16)} ${value}`,
  );
const valuesOf = (...args: Parameters<typeof parse>): number[] => parse(...args).readings.map(({ value }) => value);

test("Campbell's TOA5 is read with its units, its missing values and its 24:00", () => {
  const lines = [
    '"TOA5","Barn","CR1000X","7","CR1000X.Std.07","CPU:update_time.CR1X","99","Hourly"',
    '"TIMESTAMP","RECORD","BattV_Min","AirTF_Avg","AirTF_Max","Flow"',
    '"TS","RN","Volts","Deg F","Deg F","m3/s"',
    '"","","Min","Avg","Max","Smp"',
    '"2026-11-16 23:00:00",0,12.6,41,50,1',
    '"2026-11-16 24:00:00",1,12.6,"NAN",50,1',
    '"2026-11-17 01:00:00",2,12.6,-7999,50,1',
  ];
  assert.deepEqual(read(lines, { timeZone: 'UTC' }), [
    '2026-11-16T23:00 5',
    '2026-11-17T00:00 NaN',
    '2026-11-17T01:00 NaN',
  ]);
});

test("USGS's RDB is read by its legend, site by site, in each row's zone", () => {
  const site = (id: string, series: string, ...rows: string[]) => [
    `# Data provided for site ${id}`,
    '#            TS   parameter     Description',
    '#         11       00060     Discharge, cubic feet per second',
    `#         ${series}       00065     Gage height, feet`,
    '#',
    `agency_cd\tsite_no\tdatetime\ttz_cd\t11_00060\t11_00060_cd\t${series}_00065\t${series}_00065_cd`,
    '5s\t15s\t20d\t6s\t14n\t10s\t14n\t10s',
    ...rows.map((row) => `USGS\t${id}\t2026-11-01 ${row}`),
  ];
  const lines = [
    ...site('001', '12', '01:30\tCDT\t100\tP\t10\tP', '01:30\tCST\tIce\tP\t20\tP'),
    ...site('002', '13', '02:00\tEST\t200\tP\tEqp\tP'),
  ];
  assert.deepEqual(readDevices(lines, {}, LEVEL), ['001 06:30 3.048', '002 07:00 NaN', '001 07:30 6.096']);
  assert.deepEqual(valuesOf(lines, {}, new Map([['flow', 'm3/s']])), [2.8316846592, 5.6633693184, NaN]);
});

test("Home Assistant's history has a device for each entity, and a thermostat's setpoint is no temperature", () => {
  const lines = [
    'entity_id,state,last_changed,current_temperature,hvac_action,temperature',
    `sensor.fridge_temperature,4.2,${T1}`,
    `sensor.fridge_temperature,unavailable,${T2}`,
    `sensor.fridge_temperature_battery,87,${T1}`,
    `climate.hall,heat,${T3},17.5,heating,21`,
    `binary_sensor.back_door,on,${T1}`,
    `binary_sensor.back_door,off,${T2}`,
  ];
  assert.deepEqual(readDevices(lines, {}), [
    'sensor.fridge_temperature 09:00 4.2',
    'sensor.fridge_temperature 09:10 NaN',
    'climate.hall 09:20 17.5',
  ]);
  assert.deepEqual(readDevices(lines, { device: 'd' }, DOOR), ['d 09:00 1', 'd 09:10 0']);
  assert.deepEqual(readDevices(lines, { device: 'd', sensor: 'climate.*' }), ['d 09:20 17.5']);
  assert.throws(() => parse(lines, { device: 'd' }), /--device names one device.*choose one with --sensor/);
});

test("Grafana's exports are read with a unit in each cell, and with labels or names as sensors", () => {
  assert.deepEqual(valuesOf(['"Time","Power"', `${T1},800 W`, `${T2},4.40 kW`], {}, POWER), [800, 4400]);
  const expected = ['a 09:00 4', 'b 09:00 5'];
  for (const lines of [
    ['sep=,', '"Time","temperature{job=""x"", room=""a""}","temperature{job=""x"", room=""b""}"', '1794906000000,4,5'],
    ['"Time","temperature {room: a}","temperature {room: b}"', `${T1},4,5`],
    ['"Time","Metric","Value"', `${T1},"temperature{room=""a""}",4`, `${T1},"temperature{room=""b""}",5`],
  ]) {
    assert.deepEqual(readDevices(lines, {}), expected, lines[0]);
  }
  assert.throws(() => parse(['Time,Power', `${T1},1.25 K`], {}, POWER), /shortened with "K".*Formatted data/);
  const byName = ['"Time","a","b"', `${T1},4 °C,5 °C`];
  assert.deepEqual(readDevices(byName, { column: assign('*', 'temperature') }), expected);
});

test("InfluxDB's exports are split by their tags, through tables with different columns", () => {
  const flux = [
    '#group,false,false,true,true,false,false,true,true,true',
    '#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,dateTime:RFC3339,double,string,string,string',
    '#default,_result,,,,,,,,',
    ',result,table,_start,_stop,_time,_value,_field,_measurement,shelf',
    `,,0,${T4},${T4},${T1},4,temperature,air,a`,
    `,,1,${T4},${T4},${T1},50,humidity,air,a`,
    '',
    '#group,false,false,false,true,true,true,false',
    '#datatype,string,long,dateTime:RFC3339,string,string,string,long',
    '#default,_result,,,,,,',
    ',result,table,_time,shelf,_field,_measurement,_value',
    `,,2,${T1},b,temperature,air,5`,
  ];
  const version1 = ['name,tags,time,temperature', 'air,a,1794906000000000000,4', 'air,b,1794906000000000000,5'];
  for (const lines of [flux, version1]) assert.deepEqual(readDevices(lines, {}), ['a 09:00 4', 'b 09:00 5']);
  const ofHomeAssistant = [',result,table,_time,_value,_field,_measurement,entity_id', `,,0,${T1},41,value,°F,cellar`];
  assert.deepEqual(valuesOf(ofHomeAssistant, {}), [5]);
});

test('a unit is found wherever a file states it', () => {
  for (const [lines, wanted, value] of [
    [['Time,"Water Level, feet (LGR S/N: 1)"', `${T1},10`], LEVEL, 3.048],
    [['Time,level_cm_avg', `${T1},10`], LEVEL, 0.1],
    [['Time,power_kW', `${T1},4.4`], POWER, 4400],
    [['Time,flow_gal_h', `${T1},3600`], new Map([['flow', 'l/s']]), 3.785411784],
    [['Time,Unit,temperature', `${T1},F,41`], WANTED, 5],
    [['Time,RH,Unit,Temp,Unit', `${T1},50,%,41,degF`], WANTED, 5],
    [['Time,Temp（℉）', `${T1},４１`], WANTED, 5],
    [['Time,TempF', `${T1},41`], WANTED, 5],
    [['Temperature unit: °F', 'Time,Temperature', `${T1},41`], WANTED, 5],
    [['Time,Temp A', `${T1},41`], WANTED, 41],
    // The device sends kW as plain numbers, so the rule's limits are in kW too.
    [['Time,power_kw', `${T1},4.4`], new Map([['power_kw', undefined]]), 4.4],
  ] as const) {
    assert.deepEqual(valuesOf(lines, {}, wanted), [value], lines.join('\n'));
  }
});

test('numbers that stand for no value are left out and noted, but not where they are ordinary', () => {
  const { readings, notes } = parse(['Time,Temp (°C)', `${T1},12`, `${T2},-9999`, `${T3},---`], {});
  assert.deepEqual(
    readings.map(({ value }) => value),
    [12, NaN, NaN],
  );
  assert.ok(notes.includes('"Temp (°C)" of logger: 2 values are read as missing (---, -9999)'), notes.join('\n'));
  assert.deepEqual(valuesOf(['Time,Power', `${T1},-1010`, `${T2},-999`, `${T3},999`], {}, POWER), [-1010, -999, 999]);
  const own = parse(['device,metric,time,value', `d,temperature,${T1},4`, `d,temperature,${T2},-9999`], {});
  assert.match(own.warnings.join(), /is -9999 in line 3, which is tested as a value.*--missing=-9999/);
});

test('dates in digits, and years that come first, are not taken for other times', () => {
  assert.deepEqual(read(['device,metric,time,value', 'd,t,202611050810,4'], { timeZone: 'UTC' }), [
    '2026-11-05T08:10 4',
  ]);
  assert.deepEqual(read(['Time,Temp', '26/11/17 23:50,4', '26/11/18 00:00,5'], { timeZone: 'UTC' }), [
    '2026-11-17T23:50 4',
    '2026-11-18T00:00 5',
  ]);
  assert.match(parse(['Time,Temp', '2000-01-01 00:10,4']).warnings.join(), /clock may not have been set/);
  assert.match(parse(['Time,Temp', '2096-01-01 00:10,4']).warnings.join(), /in the future/);
});

test('each refusal names the option that settles it, and the file is then read', () => {
  const turns = ['Time,Where,Temp', `${T1},a,4`, `${T2},b,-19`, `${T3},a,4`, `${T4},b,-19`];
  const cycle = [0, 1, 2, 3, 4, 5].map((row) => `${1_795_000_000 + row},${1 + (row % 2)},${4 + (row % 2)}`);
  const blocks = ['Time,No,Temp', `${T1},7,4`, `${T2},7,4`, `${T1},8,-19`, `${T2},8,-19`];
  for (const [lines, why, options, values, wanted = WANTED] of [
    [['Time,Level (fathoms)', `${T1},1`], /"fathoms".*--unit/, { unit: assign('level', 'ft') }, [0.3048], LEVEL],
    [['Time,level_in', `${T1},1`], /not clear from "in".*--unit/, { unit: assign('level_in', 'm') }, [1], LEVEL],
    [
      ['Time,Power', `${T1},800`, `${T2},1.2 kW`],
      /only some values.*--unit/,
      { unit: assign('*', 'W') },
      [800, 1200],
      POWER,
    ],
    [['Time,Temp (°C)', `${T1},41 °F`], /says Cel, but its rows say degF/, { unit: assign('*', 'degF') }, [5]],
    [['Time,Temp', `${T1},4`, `${T2},-127`], /line 3.*\n.*--missing=-127/, { missing: ['-127'] }, [4, NaN]],
    [['Time,Power', `${T1},40`, `${T2},9999`], /--missing none/, { missing: ['none'] }, [40, 9999], POWER],
    [['Time;Power', `${T1};987`, `${T2};1.012`], /line 3.*\n.*--decimal/, { decimal: 'comma' }, [987, 1012], POWER],
    [['Time,Power', `${T1},"1,012.5"`], /is ambiguous.*--decimal/, { decimal: 'point' }, [1012.5], POWER],
    [['Time,Temp', '26/11/17 23:50Z,4'], /--date-order dmy or ymd/, { dateOrder: 'ymd' }, [4]],
    [['Time,Temp', '600000,4'], /would be in 1970.*--time-unit/, { timeUnit: 'ms' }, [4]],
    [['Time,Temp', '2026-11-17 09:00 IST,4'], /"IST".*--time-zone/, { timeZone: 'Asia/Kolkata' }, [4]],
    [['Time,Temp 1,Temp 2', `${T1},4,5`], /--column "Temp 1=/, { column: assign('temp 2', 'temperature') }, [5]],
    [['Time,No,Temp', ...cycle], /--column "No=sensor"/, { column: assign('No', 'sensor'), sensor: '2' }, [5, 5, 5]],
    [['Time,RH,Time,Temp', `${T1},50,${T2},4`], /--column "Time #2=time"/, { column: assign('Time #2', 'time') }, [4]],
    [['Time,Temp', `${T1},4`, `${T2},85`], /--missing=85/, { missing: ['85'] }, [4, NaN]],
    [turns, /--column "Where=sensor"/, { column: assign('Where', 'sensor'), sensor: 'a' }, [4, 4]],
    [blocks, /--column "No=ignore"/, { column: assign('No', 'ignore') }, [4, -19, 4, -19]],
  ] as const) {
    assert.throws(() => parse(lines, {}, wanted), { name: 'CommandFailure', message: why });
    assert.deepEqual(valuesOf(lines, options, wanted), values, lines.join('\n'));
  }
});

test('a row with a value is not left out for its time, and an option is not ignored', () => {
  for (const [lines, options, why] of [
    [['Time,Temp', `${T1},4`, ',12', `${T3},4`], {}, /line 3.*\n.*is not a timestamp/],
    [['entity_id,state,last_changed', `temp,4,${T1}`, 'temp,12,never'], {}, /line 3.*\n.*"never" is not a timestamp/],
    [['Time,Temp', '1970-01-01T00:00Z,4', `${T1},4`], {}, /no readings between 1970-01-01.* and 2026-11-17/],
    [['Time,Temp', `${T1},4`, `${T3},4`, 'Time,Temp', `${T2},12`], {}, /tables in lines 1 and 4.*two sensors/],
    [['Time,Temp', `${T1},4`, `${T2},09. Jun`], { unit: assign('Temp', 'Cel') }, /"09. Jun" is not a number/],
    [['Time,Temp', `${T1},4`, `${T2},-127`, `${T3},85`], { missing: ['-127'] }, /--missing=85/],
    [['Date,Time,Temp', '2026-11-17,8,4'], MADRID, /"2026-11-17 8" is not a timestamp/],
    [['Time,No,Temp', ...[1, 2, 1, 1, 2, 1, 1, 2].map((no, row) => `${1_795_000_000 + row},${no},4`)], {}, /"No" may/],
    [['Time,Temp', '1.79491E+12,4'], {}, /was rounded by a spreadsheet/],
    [['Time,Temp', `${T1},>70`], {}, /line 2.*\n.*">70" is not a number/],
    [['Time,Temp', `${T1},4`], { column: assign('Tmp', 'temperature') }, /no column or series "Tmp". It has "Temp"/],
    [['Time,Temp', `${T1},4`], { column: assign('Temp', 'heat') }, /no rule reads the metric "heat"/],
    [['Time,Temp', `${T1},4`], { unit: assign('Tmp', 'degF') }, /"Tmp" is neither/],
    [['Time,Temp', `${T1},4`], { unit: assign('Temp', 'hot') }, /"hot" is not a known unit/],
  ] as const) {
    assert.throws(() => parse(lines, options), { name: 'CommandFailure', message: why });
  }
});

test('what can be read but may be wrong causes a warning', () => {
  for (const [lines, options, warning, wanted = WANTED] of [
    [['Time,Temp', `${T1},4`, '2025-11-17T09:10Z,4', `${T3},4`], {}, /jumps from 2026.* to 2025.* in line 3/],
    [['Time,Temp', `${T1},4`, `${T2},HI`], {}, /"HI", which is left out but may be an excursion/],
    [['Time,Temp (°F)', `${T1},4`], { unit: assign('temperature', 'Cel') }, /in degF by the file, but is read as Cel/],
    [['Time,Level (%)', `${T1},8`], {}, /40 % is compared as 40/, new Map([['level', undefined]])],
    [['Time zone:,UTC +08:00', 'Time,Temp', '2026-11-17 09:00,4'], MADRID, /mentions the time zone UTC \+08:00/],
    [['Time,Temp', `${T1},4`, `${T2},5`, 'Time,Temp', `${T2},5`, `${T3},6`], {}, /^$/],
    [['Time,Temp', `${T1},4`, `${T1},5`], {}, /time of another but a different value, and are skipped: 1/],
    [['Time,Temp', '2026-09-12 10:00,4', '13/12/2026 10:00,4'], MADRID, /written in two ways/],
    [['sensor,Shelf,Time,Temp', ...[T1, T2].flatMap((time) => [`a,x,${time},4`, `b,y,${time},4`])], {}, /^$/],
    [['Date-Time (CET),Temp', '2026-11-17 09:00,4'], MADRID, /^$/],
  ] as const) {
    assert.match(parse(lines, options, wanted).warnings.join(), warning);
  }
  const pair = ['Date,Time,RH,Date,Time,Temp', '2026-11-17,09:00,50,2026-11-18,10:00,4'];
  assert.deepEqual(read(pair, { timeZone: 'UTC', column: assign('Time #2', 'time') }), ['2026-11-18T10:00 4']);
  assert.deepEqual(read(['Date-Time (EST),Temp', '2026-11-17 09:00,4'], {}), ['2026-11-17T14:00 4']);
});
