import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import pg from 'pg';
import { formatDuration } from '../../core/time/format-duration.ts';
import { DAY_MS, HOUR_MS } from '../../core/time/units.ts';
import { visibleTexts } from '../../testbed/browser/console-browser.ts';
import {
  choose,
  chooseTemplate,
  click,
  download,
  fill,
  openConsoleBrowser,
  saveLimit,
  shows,
} from '../support/console-browser.ts';
import { enrolSensor, type EnrolledSensor } from '../../testbed/protocol/enrolled-sensor.ts';
import { eventually } from '../support/eventually.ts';
import { MailServer } from '../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../support/mail-parts.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';

const DEADLINE_MS = 60_000;
const TOKEN = /te_[\w-]{43}/;
const HEADLINE = 'Temperature out of range';
const COLLEAGUES = ['ana@example.org', 'ben@example.org'] as const;

/** The store is in a time zone where it is about noon, so that no run crosses its midnight. It is never UTC, which has its own name. */
const OFFSET_HOURS = 12 - new Date().getUTCHours() || 1;
const TIME_ZONE = `Etc/GMT${OFFSET_HOURS > 0 ? '-' : '+'}${Math.abs(OFFSET_HOURS)}`;
const UTC_OFFSET = `UTC${OFFSET_HOURS < 0 ? '-' : '+'}${String(Math.abs(OFFSET_HOURS)).padStart(2, '0')}:00`;
const localTime = (ms: number): string =>
  new Date(ms + OFFSET_HOURS * HOUR_MS).toISOString().slice(0, 19).replace('T', ' ');
const dateOf = (ms: number): string => localTime(ms).slice(0, 10);
const clockOf = (ms: number): string => localTime(ms).slice(11);
/** About noon on this week's Monday. */
const MONDAY_MS = Date.now() - ((new Date(dateOf(Date.now())).getUTCDay() + 6) % 7) * DAY_MS;
const dayOfWeek = (index: number): string => dateOf(MONDAY_MS + index * DAY_MS);
const LAST_WEEK = `${dayOfWeek(-7)} to ${dayOfWeek(-1)}`;

/** A scripted sensor, which remembers the readings that were accepted. */
class Fridge {
  readonly name: string;
  readonly id: string;
  readonly sent: { readonly value: number; readonly atMs: number }[] = [];
  sensor: EnrolledSensor | undefined;
  /** The calibration offset of all its readings. */
  offset = 0;

  constructor(name: string) {
    this.name = name;
    this.id = name.toLowerCase().replace(' ', '-');
  }

  /** Returns the time of the reading. */
  async send(value: number, atMs = Math.max(Date.now(), (this.sent.at(-1)?.atMs ?? 0) + 1)): Promise<number> {
    const response = await this.sensor!.post([{ n: 'temperature', u: 'Cel', v: value, t: atMs / 1000 }]);
    assert.equal(response.status, 202, response.body);
    this.sent.push({ value, atMs });
    return atMs;
  }

  /** Each minute's average counts until the next reading. The test is too short for a data gap. */
  meanByTime(): number {
    const minuteOfReading = ({ atMs }: { readonly atMs: number }): number => Math.floor(atMs / 60_000);
    const minutes = [...new Set(this.sent.map(minuteOfReading))].sort((a, b) => a - b);
    let [sum, total, weight] = [0, 0, 1];
    for (const [index, minute] of minutes.entries()) {
      const readings = this.sent.filter((reading) => minuteOfReading(reading) === minute);
      weight = (minutes[index + 1] ?? minute + weight) - minute;
      sum += (readings.reduce((all, { value }) => all + value, 0) / readings.length) * weight;
      total += weight;
    }
    return sum / total + this.offset;
  }
}

function assertContains(texts: readonly string[], ...parts: readonly string[]): void {
  for (const text of texts) for (const part of parts) assert.ok(text.includes(part), `no "${part}" in: ${text}`);
}

test('a cold store is set up and run from the browser', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-cold-store-'));
  t.after(() => rm(folder, { recursive: true }));
  const ports = await findPlatformPorts();
  await using mailServer = await new MailServer().start();
  await using started = await npmStart(['--no-sim'], { ...ports, TELLTALE_DEV_DIR: folder });
  await using browser = await openConsoleBrowser(new URL(started.link).origin);
  const page = await browser.open('about:blank');
  await page.emulateTimezone(TIME_ZONE);
  await page.goto(started.link);

  const enrol = async (fridge: Fridge): Promise<void> => {
    fridge.sensor = await enrolSensor(Number(ports['TELLTALE_INGEST_PORT']), fridge.id, await shows(page, TOKEN));
  };
  const add = async (fridge: Fridge): Promise<void> => {
    await fill(page, 'Name', fridge.name);
    await click(page, 'Add device');
    await shows(page, `${fridge.name} added`);
    await enrol(fridge);
  };
  /** Waits until each colleague has exactly one email with this subject, and returns their texts. */
  const emails = (subject: RegExp): Promise<string[]> =>
    eventually(() => {
      const found = mailServer.mails
        .filter((mail) => subject.test(headerOf(mail, 'subject')))
        .toSorted((a, b) => a.recipients.join().localeCompare(b.recipients.join()));
      const subjects = mailServer.mails.map((mail) => headerOf(mail, 'subject'));
      assert.deepEqual(
        found.flatMap(({ recipients }) => recipients),
        COLLEAGUES,
        `${subject}: ${subjects.join('; ')}`,
      );
      return found.map((mail) => partOf(mail, 'text/plain').replace(/\s+/g, ' '));
    }, DEADLINE_MS);
  /** Typing a date would depend on the browser's locale. */
  const fillDate = async (label: string, date: string): Promise<void> => {
    await fill(page, label, '');
    await page.evaluate(
      `Object.assign(document.activeElement, { value: '${date}' }).dispatchEvent(new Event('input'))`,
    );
  };
  const showsRow = (text: string) => shows(page, text, '.device');
  const showsLimits = (name: string, limits: string) =>
    eventually(async () => {
      const rows = await page.evaluate(`[...document.querySelectorAll('.device')]
        .map((row) => (row.querySelector('.name').innerText + ' ' + row.querySelector('.chip')?.title).replace(/\\s/g, ' '))`);
      assert.ok(
        (rows as string[]).some((row) => row.startsWith(name) && row.endsWith(limits)),
        String(rows),
      );
    }, DEADLINE_MS);
  const openFridge = async ({ name }: Fridge): Promise<void> => {
    await click(page, 'Home');
    await showsRow(name);
    await click(page, name);
  };

  // Add six fridges.
  const fridges = [1, 2, 3, 4, 5, 6].map((number) => new Fridge(`Fridge ${number}`));
  const [oldest, warm, defrosted, replaced, cold, calibrated] = fridges as [
    Fridge,
    Fridge,
    Fridge,
    Fridge,
    Fridge,
    Fridge,
  ];
  await click(page, 'A cold store');
  await click(page, 'Alert when any device goes offline');
  await click(page, 'Continue');
  await shows(page, '0 of 5 done');
  await click(page, 'Add a thermometer');
  for (const [index, fridge] of fridges.entries()) {
    if (index > 0) await click(page, 'Add another');
    await add(fridge);
    // One of them uploads what it has logged on Sunday evening, which only the emailed report covers.
    if (fridge === oldest) {
      await fridge.send(3, MONDAY_MS - 16 * HOUR_MS);
      await fridge.send(5, MONDAY_MS - 16 * HOUR_MS + 60_000);
      fridge.sent.length = 0;
    }
    await fridge.send(3.5 + index / 2);
  }
  await shows(page, 'First reading received');

  // Set the range.
  await click(page, 'Home');
  await shows(page, '1 of 5 done');
  await browser.go(page, '/rules#add');
  await chooseTemplate(page, 'Cold chain');
  await fill(page, 'Lower limit', '2');
  await fill(page, 'Upper limit', '8');
  await fill(page, 'For', '2 s');
  await shows(page, 'Watches 6 devices.');
  await click(page, 'Save and enable');
  await shows(page, 'The rule is enabled');

  // Email two colleagues.
  await click(page, 'Home');
  await shows(page, '2 of 5 done');
  await click(page, 'Add a channel');
  await shows(page, 'No channels yet');
  await click(page, 'Webhook and other channels');
  await fill(page, 'Server', '127.0.0.1');
  await fill(page, 'Port', String(mailServer.port));
  await choose(page, 'Encryption', 'None');
  await fill(page, 'From address', 'telltale@example.org');
  await click(page, 'Save');
  await click(page, 'Add a route');
  for (const address of COLLEAGUES) {
    await fill(page, 'People to notify', address);
    await click(page, `Use “${address}”`);
  }
  await click(page, 'Save');
  await shows(page, /Alerts to ana.+ben/);
  await click(page, 'Home');
  await shows(page, '3 of 6 done');
  await click(page, 'Send a test alert');
  await shows(page, 'Test delivered via Email to ana');
  assert.deepEqual(
    mailServer.mails.map(({ recipients }) => recipients),
    [[COLLEAGUES[0]]],
  );

  // The admin has no address yet, so health notices reach nobody.
  await shows(page, 'Get health notices');
  await page.goto(new URL('/settings/profile', page.url()).href);
  await click(page, 'Add address');
  await fill(page, 'Email', 'admin@example.org');
  await click(page, 'Save');
  const confirmation = await eventually(
    () =>
      mailServer.mails.find(({ recipients }) => recipients.includes('admin@example.org')) ?? assert.fail('no email'),
    DEADLINE_MS,
  );
  await page.goto(/http\S+#\S+/.exec(partOf(confirmation, 'text/plain'))![0]);
  await shows(page, 'Email address confirmed');
  await click(page, 'Home');
  await showsRow('Fridge 1');
  await shows(page, /4 of 5 done\s+Email a report/, '.setup');
  for (const { name, sent } of fridges) await showsRow(`${name} Temperature ${sent[0]?.value} °C`);
  await showsLimits('Fridge 1 ', 'Allowed 2 °C to 8 °C');

  // See an excursion. Its peak comes after the alert, so it is neither the first nor the last value.
  const startMs = await warm.send(9.5);
  const raised = await emails(/^Fridge 2.*: 9\.5 °C/);
  assertContains(raised, `Above 8 °C since ${clockOf(startMs).slice(0, 5)}`, `Alert: ${HEADLINE}`);
  const peakMs = await warm.send(12.5);
  await warm.send(10);
  await shows(page, `${HEADLINE} at Fridge 2`);
  await showsRow('Fridge 2 Temperature 10 °C');
  await shows(page, 'Temperature 10 °C above 8 °C', '.chip[data-level=severe]');

  // Ben acknowledges it from his email, in a browser that is not signed in.
  const bensPage = await browser.open(/Acknowledge: (\S+)/.exec(raised[1]!)![1]!);
  await shows(bensPage, `${HEADLINE} at Fridge 2`);
  await fill(bensPage, 'Note', 'Door was ajar');
  await click(bensPage, 'Acknowledge');
  await shows(bensPage, 'Acknowledged Recorded as ben.');
  await bensPage.close();

  // Get the all-clear.
  const endMs = await warm.send(5);
  const duration = formatDuration(endMs - startMs);
  assertContains(
    await emails(/^Resolved: Fridge 2.*: back to 5 °C/),
    `It was high for ${duration}, with a maximum of 12.5 °C.`,
    `It was first above 8 °C at ${clockOf(startMs).slice(0, 5)}`,
  );
  await click(page, 'Alerts');
  await click(page, 'List');
  await shows(page, `at Fridge 2 Peak: 12.5 °C (limit: above 8 °C). Lasted ${duration}. ben, after`, 'tr');
  await click(page, HEADLINE);
  await shows(page, `Resolved after ${duration}`);
  await shows(page, `${clockOf(peakMs).slice(0, 5)} Peak: 12.5 °C 4.5 °C above the limit.`);
  await shows(page, 'Door was ajar');

  // Add a freezer, which has not cooled down yet. With its own limits, the fridges' rule no longer applies to it.
  const freezer = new Fridge('Freezer');
  await click(page, 'Devices');
  await click(page, 'Add a device');
  await add(freezer);
  await freezer.send(4);
  await shows(page, 'First reading received');
  await openFridge(freezer);
  await click(page, 'Temperature');
  await click(page, 'Freezer,');
  await shows(page, `For this device it replaces “${HEADLINE}”`);
  await saveLimit(page);
  await freezer.send(-19);
  await click(page, 'Home');
  await showsRow('Freezer Temperature −19 °C');
  await showsLimits('Freezer ', 'Allowed −25 °C to −15 °C');

  // Calibrate a probe that reads half a degree too low.
  const dueOn = dateOf(Date.now() + 365 * DAY_MS);
  await openFridge(calibrated);
  await click(page, 'Record a calibration');
  await fill(page, 'Offset', '0.5');
  await fill(page, 'Certificate', 'C-1042');
  await fillDate('Calibrated on', dateOf(Date.now() - DAY_MS));
  await fillDate('Due on', dueOn);
  await click(page, 'Save');
  await shows(page, 'Temperature +0.5 °C Certificate C-1042');
  // Saves waiting for the next whole minute. Editing the device then passes the earlier time on to the rules.
  const database = new pg.Client(`postgres://postgres@127.0.0.1:${ports['TELLTALE_DEV_POSTGRES_PORT']}/postgres`);
  await database.connect();
  await database
    .query(`UPDATE calibrations SET in_force_from = in_force_from - interval '1 hour'`)
    .finally(() => database.end());
  calibrated.offset = 0.5;
  await click(page, 'Edit');
  await click(page, 'New site');
  await fill(page, 'Site name', 'Dispensary');
  await click(page, 'Create site');
  await page.waitForSelector('dialog .site-field option[value=Dispensary]');
  await click(page, 'Save');
  await shows(page, 'Site Dispensary');

  // Put one in maintenance. Its alert, like the freezer's, would be due before that of the fridge that leaves the range after it.
  await openFridge(defrosted);
  await click(page, 'Maintenance…');
  await fill(page, 'Note', 'Defrosting');
  await click(page, 'Start maintenance');
  await shows(page, 'In maintenance until');
  await defrosted.send(15);
  const coldMs = await cold.send(-1.5);
  await click(page, 'Home');
  assertContains(await emails(/Fridge 5/), 'Fridge 5: -1.5 °C', `Below 2 °C since ${clockOf(coldMs).slice(0, 5)}`);
  await showsRow('Fridge 5 Temperature −1.5 °C below 2 °C');
  await shows(page, 'Temperature −1.5 °C', '.chip[data-level=severe]');
  await shows(page, /^Fridge 3 Temperature 15 °C .+ Maintenance until \d\d:\d\d/m, '.device');

  // Replace a sensor.
  await openFridge(replaced);
  await click(page, 'Replace hardware…');
  await click(page, 'Revoke keys and create token');
  const oldSensor = replaced.sensor!;
  await enrol(replaced);
  await click(page, 'Done');
  assert.equal((await oldSensor.post([{ n: 'temperature', u: 'Cel', v: 7.7 }])).status, 401);
  await replaced.send(6.5);
  await shows(page, 'Hardware replaced');
  await click(page, 'Home');
  await showsRow('Fridge 4 Temperature 6.5 °C');

  // Only the corrected value is out of range.
  await calibrated.send(7.8);
  assertContains(await emails(/Fridge 6/), ': 8.3 °C', 'Above 8 °C');
  await showsRow('Fridge 6 Temperature 8.3 °C');
  await shows(page, 'Fridge 6, Dispensary', 'main a');

  // Compare two. Fridge 4 has its minimum from the old sensor and its maximum from the new one.
  await click(page, 'Devices');
  await click(page, 'Compare');
  await shows(page, 'Choose the devices to compare');
  for (const { name } of [warm, replaced]) {
    await fill(page, 'Devices', name);
    await click(page, name);
  }
  await shows(page, /^Fridge 2 4(\.0)? °C 12\.5 °C\nFridge 4 5(\.0)? °C 6\.5 °C$/m, 'tr');

  // Export this week's data.
  const devices = [freezer, ...fridges];
  await click(page, 'Records');
  await fillDate('First day', dayOfWeek(0));
  assert.deepEqual((await download(page, 'Export CSV')).trim().split(/\r?\n/), [
    'local_time,utc_offset,device,device_name,metric,value,unit,sum,time,offset,corrected_value',
    ...devices.flatMap(({ id, name, sent, offset }) =>
      sent.map(({ value, atMs }) => {
        const utc = new Date(atMs).toISOString().replace('Z', '000Z');
        return `${localTime(atMs)},${UTC_OFFSET},${id},${name},temperature,${value},Cel,,${utc},${offset},${value + offset}`;
      }),
    ),
  ]);

  // Print the report.
  await click(page, 'Show report');
  await shows(page, 'End of report: 7 devices.');
  await click(page, 'Edit premises');
  await fill(page, 'Name', 'Central Pharmacy');
  await fill(page, 'Address', '1 High Street');
  await click(page, 'Save');
  await shows(page, 'Central Pharmacy, 1 High Street');
  await page.evaluate(`addEventListener('beforeprint', () => (window.wasPrinted = true))`);
  await click(page, 'Print');
  await page.waitForFunction('window.wasPrinted');
  await page.emulateMediaType('print');
  assert.deepEqual(await visibleTexts(page, 'nav, button'), []);
  const records = await visibleTexts(page, '.device-record');
  const recordOf = (fridge: Fridge): string[] => [records.find((text) => text.startsWith(`${fridge.name} `))!];
  for (const fridge of devices) {
    const values = fridge.sent.map(({ value }) => value + fridge.offset);
    const statistics = [Math.min(...values), Math.max(...values), fridge.meanByTime()]
      .map((value) => value.toFixed(1).replace('-', '−'))
      .join(' ');
    const excursions = [warm, cold, calibrated].includes(fridge) ? 1 : 0;
    // Time out of range counts whole minutes, so it depends on when the test runs.
    const outside = fridge === oldest || fridge === replaced ? '0' : '.+';
    const due = fridge === calibrated ? `due ${dueOn}` : 'No calibration was recorded';
    // The days before the fridges were added are neither days without data nor a gap, except after older readings.
    const [gaps, emptyDays] = fridge === oldest ? ['Data gaps (1)', '(.+ No data )?'] : ['No data gaps', ''];
    assertContains(recordOf(fridge), `${fridge.name}: Temperature (°C)`, `Excursions (${excursions})`, gaps, due);
    assert.match(recordOf(fridge).join(), new RegExp(`Whole period ${statistics} \\S+ ${outside} ${values.length} `));
    assert.match(
      recordOf(fridge).join(),
      new RegExp(`Remarks ${emptyDays}${dateOf(startMs)} ${statistics} \\S+ ${outside} ${values.length} `),
    );
  }
  assertContains(recordOf(calibrated), 'C-1042');
  assertContains(recordOf(freezer), '−25 °C to −15 °C');
  const seconds = Math.round((endMs - startMs) / 1000);
  const reportedDuration =
    [seconds >= 60 && `${Math.floor(seconds / 60)} min`, seconds % 60 > 0 && `${seconds % 60} s`]
      .filter(Boolean)
      .join(' ') || '0 s';
  assertContains(
    recordOf(warm),
    `Start ${localTime(startMs)} End ${localTime(endMs)} Duration ${reportedDuration} Peak 12.5 °C Limit above 8 °C`,
    'Acknowledged by ben: Door was ajar',
  );
  assertContains(recordOf(defrosted), 'No excursion raised an alert in this period.', 'started by admin: Defrosting');
  assertContains(
    recordOf(cold),
    'End Ongoing',
    'Lowest −1.5 °C Limit below 2 °C 24-hour MKT',
    'of it. Not acknowledged',
  );

  // Schedule a weekly report in the browser's time zone, try it, and follow its link.
  await page.emulateMediaType();
  await click(page, 'Schedule a report');
  await fill(page, 'Recipients', COLLEAGUES.join(', '));
  await choose(page, 'Email channel', 'Email');
  await click(page, 'Save schedule');
  await shows(page, `Next: ${dayOfWeek(7)} 06:00 (${TIME_ZONE}).`);
  await click(page, 'Send last period now');
  const reports = await emails(new RegExp(`^Weekly monitoring report: Central Pharmacy, ${LAST_WEEK}$`));
  assertContains(
    reports,
    `Central Pharmacy, 1 High Street ${LAST_WEEK} (${TIME_ZONE})`,
    'Fridge 1: temperature Limits: 2 °C to 8 °C Readings: 2 Minimum: 3 °C Maximum: 5 °C Mean: 4 °C',
  );
  await page.goto(/Open the full report: (\S+)/.exec(reports[0]!)![1]!);
  await shows(page, `Period ${dayOfWeek(-7)} 00:00 to ${dayOfWeek(0)} 00:00`);
  await shows(page, /^Fridge 1 .*Whole period 3\.0 5\.0 4\.0 \S+ 0 2 .*Excursions \(0\)/m, '.device-record');
  await shows(page, 'Last sent:');

  assert.deepEqual(
    mailServer.mails.map((mail) => headerOf(mail, 'subject')).filter((subject) => /Fridge 3|Freezer/.test(subject)),
    [],
  );
  assert.deepEqual(browser.faults, []);
  await started.stop();
});
