import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeSite } from '../../../../core/records/site-summary-words.ts';
import { summariseSites } from '../../../../core/records/site-summary.ts';

type Report = Parameters<typeof summariseSites>[0][number];
type Device = Report['devices'][number];

const FROM = '2026-11-02T00:00:00.000Z';
const RETAINED = { statistics: null, alerts: null };
const STYLE = { language: 'en', locale: 'en', duration: (seconds: number) => `${seconds} s` } as const;

const device = (id: string, fields: Partial<Device> = {}): Device => ({
  id,
  name: null,
  site: 'Kitchen',
  before_service: false,
  retired_at: null,
  metrics: [],
  excursions: [],
  ...fields,
});
const metric = (seconds: number | null) => ({ out_of_range_s: seconds, gaps: [], voids: [], calibrations: [] });
const meter = (name: string, unit: string, consumption: number | null) => ({
  metric: name,
  unit,
  consumption,
  estimated: false,
  days: [{ consumption }],
});

/** Each site as one line. Every device is in a report of its own, as for an email. */
function summarise(devices: readonly Device[], retained: Report['retained_from'] = RETAINED): string[] {
  const sites = summariseSites(devices.map((each) => ({ from: FROM, retained_from: retained, devices: [each] })));
  return sites.map((site) => {
    const { name, devices: count, figures, meters, remarks } = describeSite(site, STYLE);
    const facts = [...figures, ...meters, ...remarks].map((fact) => fact.join(': '));
    return [name, count, ...facts].join('; ').replaceAll('\u00a0', ' ');
  });
}

test('sites are in the order of their names, and count the devices that were in service', () => {
  const sites = summarise([
    device('loose', { site: null }),
    device('a', { site: 'Shop 10' }),
    device('b', { site: 'Shop 2' }),
    device('retired within', { site: 'Shop 2', retired_at: '2026-11-03T00:00:00.000Z' }),
    device('retired before', { site: 'Shop 2', retired_at: FROM }),
    device('added later', { site: 'Attic', before_service: true }),
  ]);
  assert.deepEqual(
    sites.map((site) => site.split('; ', 2).join()),
    ['Shop 2,2 devices', 'Shop 10,1 device', 'No site,1 device'],
  );
});

test('an outage is one incident, and exercises and tests are none', () => {
  const offline = ['a', 'b', 'c', 'd'].map((id) =>
    device(id, { excursions: [{ alert: id, status: 'Actual', group: 'outage' }] }),
  );
  const drilled = device('e', { excursions: ['Exercise', 'Test'].map((status) => ({ alert: status, status })) });
  const warm = device('f', { excursions: [{ alert: 'f', status: 'Actual' }] });
  assert.match(summarise([...offline, drilled, warm]).join(), /Incidents: 2;.*With incidents: a, b, c, d, f$/);
});

test('time out of range is the sum over the metrics with limits, and unknown without any', () => {
  const timeOf = (...seconds: (number | null)[]) =>
    /Time out of range: (.+?);/.exec(summarise([device('a', { metrics: seconds.map(metric) })]).join())?.[1];
  assert.deepEqual([timeOf(60, null, 120), timeOf(0, null), timeOf(null)], ['180 s', '0 min', 'Not measured']);
});

test('uptime weighs each device by its time in service, is never rounded up, and names the devices without any', () => {
  const steady = device('steady', { uptime: { samples: 9990, online: 9990 } });
  const added = device('added', { uptime: { samples: 10, online: 9 } });
  assert.match(summarise([steady, added, device('mute')]).join(), /Uptime: 99\.9 %; No uptime recorded: mute$/);
  assert.match(summarise([device('mute')]).join(), /Uptime: Not measured$/);
});

test('a total of a period with expired data is a lower bound', () => {
  const warm = device('a', { metrics: [metric(60)], excursions: [{ alert: 'a', status: 'Actual' }] });
  const expired = { statistics: FROM, alerts: FROM };
  assert.match(summarise([warm], expired).join(), /Incidents: at least 1; Time out of range: at least 60 s/);
  assert.match(
    summarise([device('a', { metrics: [metric(0)] })], expired).join(),
    /Incidents: Past retention; .*range: Past retention/,
  );
});

test('the three largest meters of each unit are listed by name, and never added up', () => {
  const kWh = (name: string, amount: number) => ({ ...meter(name, 'J', amount * 3.6e6), display_unit: 'kWh' });
  const [site] = summarise([
    device('Board', { meters: [kWh('office', 1), { ...kWh('l1', 20), label: 'Oven' }, kWh('lights', 5)] }),
    device('Main', { meters: [{ ...kWh('energy', 31.5), estimated: true }] }),
    device('Water', { meters: [meter('water', 'm3', 0.25)] }),
    device('Well', { meters: [meter('water', 'm3', null)] }),
  ]);
  assert.deepEqual(site?.split('; ').slice(5), [
    'Main: 31.5 kWh (estimated)',
    'Board: Oven: 20 kWh',
    'Board: Lights: 5 kWh',
    'Water: 0.25 m³',
    'Well: Not measured',
    'Other meters, in the details: 1',
  ]);
});

test('the consumption of a meter that lacks some days is a lower bound', () => {
  const stopped = { ...meter('water', 'm3', 2), days: [{ consumption: 2 }, { consumption: null }] };
  assert.match(summarise([device('Well', { meters: [stopped] })]).join(), /Well: at least 2 m³$/);
});

test('remarks name up to five devices', () => {
  const withGaps = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((id) =>
    device(id, { metrics: [{ ...metric(0), gaps: [{}] }] }),
  );
  const probe = device('probe', {
    metrics: [{ ...metric(60), voids: [{ from: '2025-10-26T10:00:00Z' }], calibrations: [{ overdue: true }] }],
  });
  assert.deepEqual(
    summarise([...withGaps, probe])[0]
      ?.split('; ')
      .slice(5),
    [
      'Out of range: probe',
      'Data gaps: a, b, c, d, e and 2 more',
      'Deleted readings: probe',
      'Calibration overdue: probe',
    ],
  );
});
