import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OFFLINE_TEMPLATE } from '../../../../../core/detection/rules/offline-template.ts';
import { IngestDowntime } from '../../../../../core/telemetry/downtime.ts';
import { minuteUs, OfflineShard } from '../../../../support/offline-shard.ts';

const ALL = { ...OFFLINE_TEMPLATE.rules[0], id: 'all' };
const SITE = { ...ALL, id: 'site', limit_for: 'site', scope: { metrics: ['*'], zones: ['shop'] } };
const OWN = { ...ALL, id: 'own', limit_for: 'device', scope: { metrics: ['*'], devices: ['kitchen'] } };
const DISABLED = { version: 2, enabled: false };

const limitOn = (...metrics: string[]) => ({
  kind: 'threshold',
  id: metrics.join('-'),
  headline: 'Too high',
  severity: 'Severe',
  scope: { metrics },
  when: 'above',
  limit: 90,
  clear_limit: 90,
});

const TEMPERATURE = { temperature: 4 };
const BOTH = { ...TEMPERATURE, humidity: 50 };

/** Each history must give the same alerts on a worker that restarts before every step. */
function history(name: string, rules: object[], play: (shard: OfflineShard) => Promise<void>, expected: string[]) {
  test(name, async () => {
    for (const restarts of [false, true]) {
      const shard = new OfflineShard({ rules }, restarts);
      await play(shard);
      assert.deepEqual(shard.log, expected, `restarts: ${restarts}`);
    }
  });
}

history(
  'a device that goes quiet has one alert, whatever is watched on it, and any message ends it',
  [ALL, limitOn('temperature', 'humidity')],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.send({ firmware: '1.2' }, 60);
    // Values that return one after the other have not stopped.
    await shard.send(TEMPERATURE, 60.1, 62.1);
    await shard.send(BOTH, 63, 66);
  },
  ['11 all raised offline since 6', '60 all cleared offline since 6'],
);

history(
  'a state that a gateway restates neither delays nor ends the alert of a dead sensor',
  [ALL],
  async (shard) => {
    await shard.send({ leak: true }, 0, 8);
    for (const minute of [10, 20]) await shard.upload({ leak: true }, minute, minute, minute, true);
    await shard.until(60);
  },
  ['13 all raised offline since 8'],
);

history(
  'a device that sends each report in parts, some seconds apart, shows its interval within minutes',
  [ALL],
  async (shard) => {
    for (let minute = 0; minute <= 8; minute += 1) {
      await shard.send(TEMPERATURE, minute);
      await shard.send({ load: 1 }, minute + (minute % 2 === 0 ? 0.05 : 0.1));
    }
    await shard.until(20);
  },
  ['13.05 all raised offline since 8.05'],
);

history(
  'so does a device with a fast and a slow timer',
  [ALL],
  async (shard) => {
    for (let minute = 0; minute <= 4; minute += 0.25) {
      await shard.send(TEMPERATURE, minute);
      if (minute % 0.75 === 0) await shard.send({ load: 1 }, minute + 0.05);
    }
    await shard.until(20);
  },
  ['9 all raised offline since 4'],
);

history(
  'a watched value that stops is named, also after an outage of its device, until it returns',
  [ALL, limitOn('humidity')],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.send(TEMPERATURE, 7, 12);
    await shard.send(TEMPERATURE, 30, 31);
    await shard.send(BOTH, 32);
  },
  [
    '11 all raised humidity since 6',
    '17 all updated offline since 12',
    '30 all updated humidity since 6',
    '32 all cleared humidity since 6',
  ],
);

history(
  'a value that is unwatched, removed, sent on change or between two of its readings raises nothing',
  [{ ...ALL, removed_probes: ['kitchen/spare'] }, limitOn('door', 'battery', 'spare')],
  async (shard) => {
    for (let minute = 0; minute <= 7; minute += 1)
      await shard.send({ ...BOTH, spare: 5, door: minute % 2 === 0, ...(minute === 0 && { battery: 80 }) }, minute);
    await shard.send(TEMPERATURE, 8, 100, 4);
  },
  [],
);

history(
  'an hourly sensor is offline after three intervals, and not while its interval is unknown',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 0.5, 0.25);
    await shard.send(BOTH, 62, 242, 60);
    await shard.until(999);
  },
  ['422 all raised offline since 242'],
);

history(
  "a device that sends once is offline after 75 minutes, or after three of the operator's intervals",
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0);
    await shard.send(BOTH, 80);
    await shard.change(81, { intervalS: 600, device: {} });
    await shard.until(999);
  },
  ['75 all raised offline since 0', '80 all cleared offline since 0', '110 all raised offline since 80'],
);

history(
  'a device that is already silent alerts after absent_s; one that was disabled gets its full time',
  [],
  async (shard) => {
    await shard.send(BOTH, 0, 180, 60);
    await shard.change(1000, { rules: [ALL] });
    await shard.change(1010, { device: { disabled: true, retired: true } });
    await shard.change(2000, { device: {} });
    await shard.until(3000);
  },
  ['1005 all raised offline since 180', '1010 all cancelled unwatched', '2180 all raised offline since 180'],
);

history(
  "a value's alert ends with the rule that watched it, and the device's clock goes on",
  [ALL, limitOn('humidity'), limitOn('co2')],
  async (shard) => {
    await shard.send({ ...BOTH, co2: 40 }, 0, 6);
    await shard.send(TEMPERATURE, 7, 12);
    await shard.change(13, { rules: [ALL, limitOn('humidity')] });
    await shard.change(14, { rules: [ALL] });
    await shard.until(99);
  },
  [
    '11 all raised co2 since 6 humidity since 6',
    '13 all updated humidity since 6',
    '14 all cancelled unwatched',
    '17 all raised offline since 12',
  ],
);

history(
  'a nearer switch continues the clock and takes the alert over, as does the one above it; an exemption ends it',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.change(9, { rules: [ALL, SITE], device: { zones: ['shop'] } });
    await shard.change(20, { rules: [ALL, SITE, { ...OWN, absent_s: 7200 }] });
    await shard.change(30, { rules: [ALL, SITE, { ...OWN, ...DISABLED }] });
    await shard.change(40, { device: {} });
    await shard.change(50, { rules: [ALL, { ...OWN, version: 3, exempt: true }] });
    await shard.until(999);
  },
  [
    '11 site raised offline since 6',
    '20 own raised offline since 6 for site',
    '20 site cancelled replaced own',
    '30 site raised offline since 6 for own',
    '30 own cancelled replaced site',
    '40 all raised offline since 6 for site',
    '40 site cancelled replaced all',
    '50 all cancelled unwatched',
  ],
);

history(
  "a stopped value's alert is handed over too, and a deleted switch leaves its clock to the one above",
  [ALL, limitOn('humidity')],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.send(TEMPERATURE, 7, 11);
    await shard.change(11.5, { rules: [ALL, OWN, limitOn('humidity')] });
    await shard.send(BOTH, 12);
    await shard.change(15, { rules: [ALL, limitOn('humidity')] });
    await shard.until(99);
  },
  [
    '11 all raised humidity since 6',
    '11.5 own raised humidity since 6 for all',
    '11.5 all cancelled replaced own',
    '12 own cleared humidity since 6',
    '17 all raised offline since 12',
  ],
);

history(
  'maintenance holds the alert until it ends, also through a handover, and an outage of ingest is no silence',
  [ALL],
  async (shard) => {
    shard.downtime = new IngestDowntime([[minuteUs(7), minuteUs(17)]]);
    await shard.send(BOTH, 0, 6);
    await shard.change(30, { maintenance: { fromUs: minuteUs(30), untilUs: minuteUs(60) } });
    await shard.change(40, { rules: [ALL, OWN] });
    await shard.until(99);
  },
  ['21 all raised offline since 6', '30 all cancelled maintenance', '60 own raised offline since 6'],
);

history(
  'a value that stops during a mute alerts when the mute ends',
  [{ ...ALL, mutes: [{ until: new Date(minuteUs(14.5) / 1000).toISOString() }] }, limitOn('humidity')],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.send(TEMPERATURE, 7, 16);
  },
  ['14.5 all raised humidity since 6'],
);

const SECOND = 1 / 60;

history(
  'a burst during set-up teaches no interval, and neither does the first pause after it',
  [ALL, limitOn('humidity')],
  async (shard) => {
    await shard.send(BOTH, 0, 13 * SECOND, 2 * SECOND);
    await shard.send(TEMPERATURE, 60, 300, 60);
    await shard.until(400);
  },
  // The humidity of the burst is not missed either.
  [],
);

history(
  'a contact that sends numbers, and was opened a few times, keeps the allowance of a new device',
  [ALL],
  async (shard) => {
    for (const [index, minute] of [0, 0.1, 1, 1.2, 4, 4.1, 6, 7].entries())
      await shard.send({ door: index % 2 }, minute);
    await shard.until(99);
  },
  ['82 all raised offline since 7'],
);

for (const [how, minutes] of Object.entries({
  'in an even burst': [0, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 240],
  'for the same few seconds each time': [0, 0.1, 30, 30.1, 80, 80.1, 120, 120.1, 239.9, 240],
})) {
  history(
    `a door that was opened ${how} may be silent for a day`,
    [ALL],
    async (shard) => {
      for (const [index, minute] of minutes.entries()) await shard.send({ door: index % 2 === 0 }, minute);
      await shard.until(9999);
    },
    ['1680 all raised offline since 240'],
  );
}

history(
  'an interval of 10 s is learned within three minutes',
  [ALL],
  async (shard) => {
    for (let second = 0; second <= 150; second += 10) await shard.send(BOTH, second * SECOND);
    await shard.until(99);
  },
  ['7.5 all raised offline since 2.5'],
);

history(
  'an irregular sender is learned after 75 minutes',
  [ALL],
  async (shard) => {
    for (let minute = 0; minute <= 81; minute += 3) await shard.send(BOTH, minute, minute + 1);
    await shard.until(999);
  },
  ['88 all raised offline since 82'],
);

history(
  'the backlog of a dead sensor neither ends its alert nor moves its start, however slowly it is uploaded',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    for (let measured = 7; measured <= 20; measured += 1) await shard.upload(BOTH, measured, 26.5 + measured / 2);
    await shard.upload({ mode: 'idle' }, 21, 37);
    // A broker has queued this one, so its signature is as old as its reading.
    await shard.upload(BOTH, 36, 40, 36);
    await shard.send(BOTH, 99);
  },
  ['11 all raised offline since 6', '99 all cleared offline since 6'],
);

history(
  'the backlog of a live sensor gives one all-clear, when it has caught up',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    for (let measured = 7; measured <= 29; measured += 1) await shard.upload(BOTH, measured, measured < 20 ? 29 : 30);
    await shard.send(BOTH, 31, 40);
  },
  ['11 all raised offline since 6', '30 all cleared offline since 6'],
);

history(
  'a backlog that arrives before the alert dates the silence from its last reading',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    await shard.upload(BOTH, 7, 10);
    await shard.until(99);
  },
  ['15 all raised offline since 7'],
);

history(
  'a device whose readings are always late is judged by their arrival',
  [ALL],
  async (shard) => {
    for (let minute = 0; minute <= 50; minute += 10) await shard.upload(BOTH, minute - 120, minute);
    await shard.upload(BOTH, 200 - 128, 200);
  },
  ['80 all raised offline since 50', '200 all cleared offline since 50'],
);

history(
  'a sensor that returns with a wrong clock is online once its readings keep the same delay',
  [ALL],
  async (shard) => {
    await shard.send(BOTH, 0, 6);
    for (let minute = 20; minute <= 40; minute += 1) await shard.upload(BOTH, minute - 60, minute);
  },
  ['11 all raised offline since 6', '21 all cleared offline since 6'],
);
