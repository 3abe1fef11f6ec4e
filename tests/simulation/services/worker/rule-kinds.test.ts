import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../support/harbour.ts';
import { tellHistory, type HistoryStep, type HistoryWorld } from '../../../support/shard-history.ts';

/** What comes right when it was measured. */
function at(timeS: number, value: number, metric = 'x'): HistoryStep {
  return { at: timeS, readings: [[metric, timeS, value]] };
}

const pass = (timeS: number): HistoryStep => ({ at: timeS });

function rule(kind: string, changes: Record<string, unknown> = {}): Rule {
  return ruleSchema.parse({ kind, id: 'rule', version: 1, severity: 'Minor', headline: 'Rule', ...changes });
}

function threshold(changes: Record<string, unknown> = {}): Rule {
  return rule('threshold', { scope: { metrics: ['x', 'y'] }, when: 'above', limit: 10, clear_limit: 5, ...changes });
}

function absence(changes: Record<string, unknown> = {}): Rule {
  return rule('absence', { scope: { metrics: ['x'] }, absent_s: 60, ...changes });
}

function rate(changes: Record<string, unknown> = {}): Rule {
  return threshold({ kind: 'rate', over_s: 10, limit: 1, clear_limit: 0.5, ...changes });
}

function deviation(changes: Record<string, unknown> = {}): Rule {
  return threshold({
    kind: 'deviation',
    scope: { metrics: ['x'] },
    measure: 'z_score',
    long_s: 20,
    noise_floor: 1,
    limit: 5,
    clear_limit: 3,
    ...changes,
  });
}

const isAt = (timeS: number, lat: number, receivedS = timeS): HistoryStep => ({
  at: receivedS,
  position: [timeS, lat, 19.5],
});

/** Nothing happens for long enough that there is a mean. */
const calm = Array.from({ length: 31 }, (_, second) => at(second, second % 2));

interface History {
  readonly name: string;
  readonly rules: readonly Rule[];
  readonly steps: readonly HistoryStep[];
  readonly expected: readonly string[];
  readonly world?: HistoryWorld;
  /** By how many steps a worker may be behind that goes on; 3 unless told. */
  readonly mostBehind?: number;
}

const histories: readonly History[] = [
  {
    name: 'threshold: beyond the limit, in the band, and back',
    rules: [threshold()],
    steps: [at(0, 11), at(1, 7), at(2, 12), at(3, 5), at(4, 7)],
    expected: ['raised@0', 'cleared@3'],
  },
  {
    name: 'threshold: what is older than the newest of its metric changes nothing, and of another metric it does',
    rules: [threshold()],
    steps: [
      { at: 10, readings: [['x', 10, 0]] },
      { at: 11, readings: [['x', 9, 99]] },
      { at: 12, readings: [['y', 9, 99]] },
    ],
    expected: ['raised@9'],
  },
  {
    name: 'threshold: what is more than a minute late raises the alert with its own time, at once when a live reading follows',
    rules: [threshold()],
    steps: [
      { at: 100, readings: [['x', 39.9, 99]] },
      { at: 101, readings: [['x', 41, 99]] },
    ],
    expected: ['raised@39.9'],
  },
  {
    name: 'threshold: a reading of the future counts at its time, and what comes before that is old',
    rules: [threshold({ duration_s: 5 })],
    steps: [at(0, 11), { at: 1, readings: [['x', 20, 11]] }, at(2, 0), at(21, 0)],
    expected: ['raised@20', 'cleared@21'],
  },
  {
    name: 'threshold: a pack that lists the newest first',
    rules: [threshold({ duration_s: 2 })],
    steps: [
      {
        at: 3,
        readings: [
          ['x', 3, 12],
          ['x', 2, 12],
          ['x', 1, 12],
        ],
      },
    ],
    expected: ['raised@3'],
  },
  {
    name: 'threshold: ten minutes beyond the limit, and ten within',
    rules: [threshold({ duration_s: 600, clear_after_s: 600 })],
    steps: [
      ...Array.from({ length: 21 }, (_, index) => at(index * 30, 11)),
      ...Array.from({ length: 21 }, (_, index) => at(630 + index * 30, 4)),
    ],
    expected: ['raised@600', 'cleared@1230'],
  },
  {
    name: 'threshold: an alert of a day clears',
    rules: [threshold()],
    steps: [at(0, 11), at(43_200, 11), at(86_400, 1)],
    expected: ['raised@0', 'cleared@86400'],
  },
  {
    name: 'threshold: each severity has limits of its own, and the worst is told',
    rules: [
      threshold({
        levels: [
          { severity: 'Severe', limit: 20, clear_limit: 15 },
          { severity: 'Extreme', limit: 40, clear_limit: 30 },
        ],
      }),
    ],
    steps: [at(0, 11), at(1, 21), at(2, 16), at(3, 41), at(4, 31), at(5, 29), at(6, 14), at(7, 99), at(8, 0)],
    expected: [
      'raised@0',
      'updated@1 Severe',
      'updated@3 Extreme',
      'updated@5 Severe',
      'updated@6',
      'updated@7 Extreme',
      'cleared@8 Extreme',
    ],
  },
  {
    name: 'threshold: the next alert begins with a severity of its own',
    rules: [threshold({ levels: [{ severity: 'Extreme', limit: 40, clear_limit: 1 }] })],
    steps: [at(0, 50), at(1, 5), at(2, 11), at(3, 0)],
    expected: ['raised@0 Extreme', 'cleared@1 Extreme', 'raised@2', 'cleared@3'],
  },
  {
    name: 'threshold: a mute tells nobody, and what goes on after it is told then',
    rules: [threshold({ mutes: [{ from: '2023-11-14T22:13:22Z', until: '2023-11-14T22:13:30Z' }] })],
    steps: [at(2, 11), at(3, 1), at(4, 11), at(9, 11), at(10, 11), at(11, 1)],
    expected: ['raised@10', 'cleared@11'],
  },
  {
    name: 'threshold: an alert that is active clears also in a mute, and other devices are not muted',
    rules: [
      threshold({
        mutes: [{ from: '2023-11-14T22:13:22Z', until: '2023-11-14T23:13:20Z', devices: ['dev-1'] }],
      }),
    ],
    steps: [at(1, 11), at(3, 1), at(4, 11), { at: 5, device: 'dev-2', readings: [['x', 5, 11]] }],
    expected: ['raised@1', 'cleared@3', 'raised@5 dev-2'],
    world: { devices: [{}, { id: 'dev-2' }] },
  },
  {
    name: 'threshold: out of hours nobody is told, in hours they are',
    // The history begins at 22:13:20 UTC of a Tuesday, 16:13:20 in Mexico.
    rules: [
      threshold({
        schedule: { time_zone: 'America/Mexico_City', windows: [{ days: ['tue'], from: '16:15', to: '18:00' }] },
      }),
    ],
    steps: [at(0, 11), at(99, 11), at(100, 11), at(101, 1)],
    expected: ['raised@100', 'cleared@101'],
  },
  {
    name: 'threshold: people are told again while it lasts',
    rules: [threshold({ repeat_every_s: 30 })],
    steps: [at(0, 11), at(20, 11), at(30, 11), at(59, 7), at(60, 7), at(61, 1)],
    expected: ['raised@0', 'updated@30', 'updated@60', 'cleared@61'],
  },
  {
    name: 'threshold: what comes and goes is one alert after the second time',
    rules: [threshold({ flapping: { raises: 2, within_s: 100 } })],
    steps: [
      at(0, 11),
      at(1, 1),
      at(2, 11),
      at(3, 1),
      at(4, 11),
      at(5, 1),
      at(104, 1),
      at(105, 1),
      at(300, 11),
      at(301, 1),
    ],
    expected: ['raised@0', 'cleared@1', 'raised@2', 'cleared@105', 'raised@300', 'cleared@301'],
  },
  {
    name: 'threshold: with a lateness the order within it makes no difference',
    rules: [threshold({ lateness_s: 10, duration_s: 4 })],
    steps: [
      { at: 9, readings: [['x', 9, 11]] },
      { at: 10, readings: [['x', 3, 1]] },
      { at: 11, readings: [['x', 5, 11]] },
      { at: 14, readings: [['x', 14, 1]] },
      { at: 19, readings: [['x', 19, 1]] },
      { at: 26, readings: [['x', 26, 1]] },
    ],
    expected: ['raised@9', 'cleared@14'],
  },
  {
    name: 'threshold: what waits is evaluated when nothing more comes',
    rules: [threshold({ lateness_s: 10 })],
    steps: [at(0, 11), at(2, 1), pass(11), pass(14)],
    expected: ['raised@0', 'cleared@2'],
  },
  {
    name: 'threshold: with a lateness what comes later than that is late',
    rules: [threshold({ lateness_s: 5 })],
    steps: [
      at(0, 1),
      at(10, 1),
      { at: 11, readings: [['x', 5, 99]] },
      { at: 12, readings: [['x', 5.1, 99]] },
      at(30, 1),
    ],
    expected: ['raised@5.1', 'cleared@10'],
  },
  {
    name: 'threshold: of devices with a tag, or in a zone',
    rules: [threshold({ scope: { metrics: ['x'], tags: ['roof'], zones: ['budapest'] } })],
    steps: [
      { at: 0, readings: [['x', 0, 11]] },
      { at: 1, device: 'roof', readings: [['x', 1, 11]] },
      { at: 2, device: 'away', readings: [['x', 2, 11]] },
    ],
    expected: ['raised@1 roof'],
    world: { devices: [{}, { id: 'roof', tags: ['roof'] }, { id: 'away', tags: ['roof'], zones: [] }] },
  },
  {
    name: 'threshold: what an exercise raises is an exercise, whatever the rule says',
    rules: [threshold()],
    steps: [at(0, 11), { at: 1, device: 'dev-2', readings: [['x', 1, 11]] }],
    expected: ['raised@0 Exercise', 'raised@1 dev-2 Test'],
    world: { devices: [{ status: 'Exercise' }, { id: 'dev-2', status: 'Test' }] },
  },
  {
    name: 'threshold: an alert whose rule is switched off is cancelled, and a new one can be raised',
    rules: [threshold()],
    steps: [
      at(0, 11),
      { at: 10, rules: [threshold({ version: 2, enabled: false })] },
      { at: 20, rules: [threshold({ version: 3 })] },
      at(21, 11),
    ],
    expected: ['raised@0', 'cancelled@10', 'raised@21'],
  },
  {
    name: 'rate: a fast rise, and a slow one',
    rules: [rate()],
    steps: [at(0, 0), at(10, 5), at(20, 30), at(30, 31)],
    expected: ['raised@20', 'cleared@30'],
  },
  {
    name: 'rate: duplicated, reordered, late and future readings',
    rules: [rate()],
    steps: [
      at(0, 0),
      { at: 1, readings: [['x', 0, 99]] },
      { at: 20, readings: [['x', 20, 30]] },
      { at: 21, readings: [['x', 10, 5]] },
      { at: 22, readings: [['x', 31, 31]] },
      { at: 23, readings: [['x', -40, 99]] },
    ],
    expected: ['raised@20', 'cleared@31'],
  },
  {
    name: 'rate: severities by limits of the rate',
    rules: [rate({ levels: [{ severity: 'Severe', limit: 5, clear_limit: 4 }] })],
    steps: [at(0, 0), at(10, 20), at(20, 90), at(30, 90)],
    expected: ['raised@10', 'updated@20 Severe', 'cleared@30 Severe'],
  },
  {
    name: 'deviation: far from the mean, and back',
    rules: [deviation()],
    steps: [...calm, at(31, 30), at(32, 0)],
    expected: ['raised@31', 'cleared@32'],
  },
  {
    name: 'deviation: duplicated, reordered and late readings are no news; one of the future does not make others old',
    rules: [deviation()],
    steps: [
      ...calm,
      { at: 31, readings: [['x', 29, 99]] },
      { at: 31, readings: [['x', -40, 99]] },
      { at: 32, readings: [['x', 40, 99]] },
      at(39, 0),
      at(41, 0),
    ],
    expected: ['raised@40', 'cleared@39'],
  },
  {
    name: 'absence: a minute without a reading, and the next one',
    rules: [absence()],
    steps: [at(0, 1), pass(60), pass(61), pass(61.2), pass(90), at(100, 1), pass(110)],
    expected: ['raised@60', 'cleared@100'],
  },
  {
    name: 'absence: a reading that comes in the last moment is in time, also when it is read after that',
    rules: [absence()],
    steps: [at(0, 1), pass(60.5), { at: 60, readings: [['x', 60, 1]] }, pass(90), pass(121), pass(121.2)],
    expected: ['raised@120'],
  },
  {
    name: 'absence: packs of other devices tell that time has passed',
    rules: [absence()],
    steps: [at(0, 1), { at: 61.1, device: 'dev-2', readings: [['x', 61.1, 1]] }],
    expected: ['raised@60'],
    world: { devices: [{}, { id: 'dev-2' }] },
  },
  {
    name: 'absence: other metrics, and what was held back on its way, are no sign of life',
    rules: [absence()],
    steps: [at(0, 1), at(30, 1, 'z'), { at: 59, created: -242, readings: [['x', -242, 1]] }, pass(62)],
    expected: ['raised@60'],
  },
  {
    name: 'absence: who sends readings of the last hours is there',
    rules: [absence()],
    steps: [{ at: 0, readings: [['x', -7200, 1]] }, { at: 59, readings: [['x', -3600, 1]] }, pass(62), pass(121)],
    expected: ['raised@119'],
  },
  {
    name: 'absence: an old reading that comes now is one',
    rules: [absence()],
    steps: [at(0, 1), { at: 50, readings: [['x', -5, 1]] }, pass(62), pass(112)],
    expected: ['raised@110'],
  },
  {
    name: 'absence: people are told again, and not in a mute',
    rules: [absence({ repeat_every_s: 60, mutes: [{ until: '2023-11-14T22:15:20Z' }] })],
    steps: [at(0, 1), pass(62), pass(122), pass(182), at(200, 1)],
    expected: ['raised@120', 'updated@180', 'cleared@200'],
  },
  {
    name: 'absence: a device that was never heard is not missed, nor is the time while the rule was off counted',
    rules: [absence()],
    steps: [
      { at: 0, device: 'dev-2', readings: [['z', 0, 1]] },
      at(1, 1),
      { at: 2, rules: [absence({ enabled: false })] },
      pass(500),
      { at: 501, rules: [absence()] },
      pass(502),
    ],
    expected: [],
    world: { devices: [{}, { id: 'dev-2' }] },
    // That the rule was off is kept within a second.
    mostBehind: 1,
  },
  {
    name: 'absence: who sent while the rule was off, and after that, was not silent',
    rules: [absence()],
    steps: [
      at(0, 1),
      { at: 10, rules: [absence({ enabled: false })] },
      ...Array.from({ length: 10 }, (_, index) => at(20 + index * 30, 1)),
      { at: 295, rules: [absence()] },
      at(296, 1),
      pass(340),
      pass(360),
    ],
    expected: ['raised@356'],
  },
  {
    name: 'absence: a device that the rule is not for any more is not missed, and what it had raised is taken back',
    rules: [absence({ scope: { metrics: ['x'], tags: ['buoy'] } })],
    steps: [
      { at: 0, readings: [['x', 0, 1]] },
      { at: 0.1, device: 'dev-2', readings: [['x', 0.1, 1]] },
      pass(62),
      { at: 63, devices: [{ tags: [] }, { id: 'dev-2', tags: [] }] },
      { at: 70, readings: [['x', 70, 1]] },
      pass(500),
    ],
    expected: ['raised@60', 'raised@60.1 dev-2', 'cancelled@63', 'cancelled@63 dev-2'],
    world: {
      devices: [{ tags: ['buoy'] }, { id: 'dev-2', tags: ['buoy'] }],
    },
  },
  {
    name: 'threshold: an alert of a device that has left the zone of the rule is taken back at once',
    rules: [threshold({ scope: { metrics: ['x'], zones: ['budapest'] } })],
    steps: [at(0, 11), { at: 5, devices: [{ zones: [] }] }, at(10, 11), at(20, 11)],
    expected: ['raised@0', 'cancelled@5'],
  },
  {
    name: 'threshold: in a mute nobody is told again or of another severity, and after it they are',
    rules: [
      threshold({
        repeat_every_s: 10,
        mutes: [{ from: '2023-11-14T22:13:25Z', until: '2023-11-14T22:14:20Z' }],
        levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }],
      }),
    ],
    steps: [at(0, 11), at(20, 11), at(30, 30), at(59, 30), at(60, 30), at(61, 0)],
    expected: ['raised@0', 'updated@60 Severe', 'cleared@61 Severe'],
  },
  {
    name: 'absence: in a mute nobody is told again',
    rules: [absence({ repeat_every_s: 30, mutes: [{ from: '2023-11-14T22:14:30Z', until: '2023-11-14T22:16:20Z' }] })],
    steps: [at(0, 1), pass(62), pass(100), pass(130), pass(182), pass(220), at(230, 1)],
    expected: ['raised@60', 'updated@180', 'updated@210', 'cleared@230'],
    // When somebody looks decides when they are told again.
    mostBehind: 0,
  },
  {
    name: 'absence: what nobody was there to tell again before a mute is told once',
    rules: [absence({ repeat_every_s: 30, mutes: [{ from: '2023-11-14T23:13:20Z', until: '2023-11-15T22:00:00Z' }] })],
    steps: [at(0, 1), pass(62), pass(4000), at(4001, 1)],
    expected: ['raised@60', 'updated@3570', 'cleared@4001'],
  },
  {
    name: 'threshold: an alert that comes and goes for long clears after as long a quiet',
    rules: [threshold({ flapping: { raises: 3, within_s: 600 } })],
    steps: [
      at(0, 11),
      at(1, 1),
      at(300, 11),
      at(301, 1),
      at(590, 11),
      at(591, 1),
      at(602, 1),
      at(1190, 1),
      at(1191, 1),
    ],
    expected: ['raised@0', 'cleared@1', 'raised@300', 'cleared@301', 'raised@590', 'cleared@1191'],
  },
  {
    name: 'geofence: into a zone and out of it',
    rules: [rule('geofence', { zone: 'harbour', when: 'inside' })],
    steps: [isAt(0, 46), isAt(1, 47.5), isAt(2, 47), isAt(3, 48.001)],
    expected: ['raised@1', 'cleared@3'],
    world: { areas: new Map([['harbour', HARBOUR]]) },
  },
  {
    name: 'geofence: outside for a while; late, reordered and future positions',
    rules: [rule('geofence', { zone: 'harbour', when: 'outside', duration_s: 10 })],
    steps: [
      isAt(0, 46),
      isAt(5, 46),
      isAt(3, 47.5, 6),
      isAt(-60, 47.5, 7),
      isAt(20, 46, 8),
      isAt(8.9, 47.5, 9),
      isAt(10, 47.5, 10),
    ],
    expected: ['raised@20', 'cleared@10'],
    world: { areas: new Map([['harbour', HARBOUR]]) },
  },
  {
    name: 'geofence: a zone that nobody knows raises nothing',
    rules: [rule('geofence', { zone: 'elsewhere', when: 'outside' })],
    steps: [isAt(0, 46)],
    expected: [],
  },
];

/** Readings hold until the next ones, and what that makes true is told when it is. */
const lasting: readonly History[] = [
  {
    name: 'a freezer door that has been open for 10 s, of which nothing more is heard',
    rules: [threshold({ duration_s: 10 })],
    steps: [at(0, 11), pass(10.9), pass(11.1), at(40, 0)],
    expected: ['raised@10', 'cleared@40'],
  },
  {
    name: 'a door that was closed in time',
    rules: [threshold({ duration_s: 10 })],
    steps: [at(0, 11), at(9, 0), pass(30)],
    expected: [],
  },
  {
    name: 'an alert clears when the last reading has been quiet for long enough',
    rules: [threshold({ clear_after_s: 20 })],
    steps: [at(0, 11), at(5, 0), pass(25.9), pass(26.1), at(60, 0)],
    expected: ['raised@0', 'cleared@25'],
  },
  {
    name: 'an alert clears when all metrics that alarmed have been quiet for long enough',
    rules: [threshold({ clear_after_s: 20 })],
    steps: [at(0, 11), at(1, 12, 'y'), at(5, 0), at(10, 0, 'y'), pass(60)],
    expected: ['raised@0', 'cleared@30'],
  },
  {
    name: 'a severity that has lasted long enough is told, and so is its end',
    rules: [
      threshold({
        duration_s: 10,
        clear_after_s: 5,
        levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }],
      }),
    ],
    steps: [at(0, 11), at(5, 30), pass(20), at(30, 12), pass(50)],
    expected: ['raised@10', 'updated@15 Severe', 'updated@35'],
  },
  {
    name: 'people are told again while it lasts, though nothing comes',
    rules: [threshold({ repeat_every_s: 30 })],
    steps: [at(0, 11), pass(32), pass(62), at(70, 0), pass(200)],
    expected: ['raised@0', 'updated@30', 'updated@60', 'cleared@70'],
  },
  {
    name: 'a leak that goes on when a mute ends is told then',
    rules: [threshold({ mutes: [{ until: '2023-11-14T22:13:47.5Z' }] })],
    steps: [at(0, 11), pass(28), pass(29)],
    expected: ['raised@27.5'],
  },
  {
    name: 'a leak that goes on when somebody ends a mute is told at once',
    rules: [threshold({ mutes: [{ until: '2023-11-14T23:13:47Z' }] })],
    steps: [at(0, 11), pass(28), { at: 30, rules: [threshold({ version: 2 })] }, at(40, 1)],
    expected: ['raised@0', 'cleared@40'],
    // It is told by the rules of then.
    mostBehind: 1,
  },
  {
    name: 'a duration that is shorter by now',
    rules: [threshold({ duration_s: 600 })],
    steps: [at(0, 11), pass(28), { at: 30, rules: [threshold({ version: 2, duration_s: 10 })] }, at(40, 1)],
    expected: ['raised@30', 'cleared@40'],
    mostBehind: 0,
  },
  {
    name: 'what goes on when closed hours end is told in the first open minute',
    rules: [
      threshold({
        schedule: { time_zone: 'America/Mexico_City', windows: [{ days: ['tue'], from: '16:15', to: '18:00' }] },
      }),
    ],
    steps: [at(0, 11), pass(100.5), pass(102)],
    expected: ['raised@100'],
  },
  {
    name: 'what is told again waits for the end of closed hours',
    rules: [
      threshold({ repeat_every_s: 30, mutes: [{ from: '2023-11-14T22:13:40Z', until: '2023-11-14T22:14:20Z' }] }),
    ],
    steps: [at(0, 11), pass(40), pass(61.5), pass(92)],
    expected: ['raised@0', 'updated@60', 'updated@90'],
  },
  {
    name: 'who looks only when closed hours have begun tells again what was due before them, and nothing ahead of time',
    rules: [
      threshold({
        repeat_every_s: 10,
        mutes: [{ from: '2023-11-14T22:13:55Z', until: '2023-11-14T22:30:00Z' }],
        clear_after_s: 5,
      }),
    ],
    steps: [at(0, 11), pass(52), at(60, 1), pass(70)],
    expected: ['raised@0', 'updated@30', 'cleared@65'],
  },
  {
    name: 'with a lateness readings wait as long for earlier ones when people are to be told again meanwhile',
    rules: [threshold({ lateness_s: 60, repeat_every_s: 20 })],
    steps: [at(0, 11), at(70, 9), at(100, 9), pass(155), { at: 156, readings: [['x', 99, 1]] }, pass(400)],
    expected: ['raised@0', 'updated@20', 'updated@60', 'updated@80', 'cleared@99'],
  },
  {
    name: 'a ship that has left the harbour for a minute',
    rules: [rule('geofence', { zone: 'harbour', when: 'outside', duration_s: 60 })],
    steps: [isAt(0, 46), pass(62)],
    expected: ['raised@60'],
    world: { areas: new Map([['harbour', HARBOUR]]) },
  },
  {
    name: 'with a lateness a door that was open between two readings that wait',
    rules: [threshold({ lateness_s: 30, duration_s: 10 })],
    steps: [at(0, 11), at(25, 0), pass(56.1)],
    expected: ['raised@10', 'cleared@25'],
  },
  {
    name: 'with a lateness a severity that was due before the readings that waited were let go',
    rules: [threshold({ lateness_s: 5, duration_s: 3, levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }] })],
    steps: [
      {
        at: 100.2,
        created: 100,
        readings: [
          ['x', 99, 11],
          ['x', 100, 30],
          ['y', 104, 0],
        ],
      },
      pass(200),
    ],
    expected: ['raised@102', 'updated@103 Severe'],
  },
  {
    name: 'with a lateness a door that stays open, once nothing earlier can come',
    rules: [threshold({ lateness_s: 20, duration_s: 30 })],
    steps: [at(0, 11), pass(50), pass(51.5)],
    expected: ['raised@30'],
  },
  {
    name: 'a severity that is due at the same time as the alert is told behind it',
    rules: [threshold({ duration_s: 4, levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }] })],
    steps: [
      {
        at: 1,
        readings: [
          ['x', 0, 11],
          ['y', 1, 30],
        ],
      },
      pass(20),
    ],
    expected: ['raised@4', 'updated@5 Severe'],
  },
  {
    name: 'two things that are due just before an entry of which the worker knows already',
    rules: [threshold({ duration_s: 4, levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }] })],
    steps: [at(0, 11), at(0.3, 30), at(4.4, 1, 'z'), pass(5.1), pass(5.4)],
    expected: ['raised@4', 'updated@4.3 Severe'],
  },
  {
    name: 'a duration that ends in a mute which began after the last reading',
    rules: [threshold({ duration_s: 10, mutes: [{ from: '2023-11-14T22:13:25Z', until: '2023-11-14T22:13:50Z' }] })],
    steps: [at(0, 11), pass(60)],
    expected: ['raised@30'],
  },
  {
    name: 'rates have no such timers',
    rules: [rate({ duration_s: 5 })],
    steps: [at(0, 0), at(10, 20), pass(100)],
    expected: [],
  },
];

/** What a device's clock says is compared with that clock. */
const clocks: readonly History[] = [
  {
    name: 'a clock that is 90 s behind makes nothing late',
    rules: [threshold()],
    steps: [{ at: 100, created: 10, readings: [['x', 10, 11]] }],
    expected: ['raised@10'],
  },
  {
    name: 'what was held back on its way changes nothing',
    rules: [threshold()],
    steps: [{ at: 1000, created: 699, readings: [['x', 699, 11]] }],
    expected: [],
  },
  {
    name: 'timers count from when a reading came, and tell by its own time',
    rules: [threshold({ duration_s: 10 })],
    steps: [{ at: 100, created: -100, readings: [['x', -100, 11]] }, pass(110.9), pass(111.1)],
    expected: ['raised@-90'],
  },
  {
    name: 'after a clock was set back a single reading is seen',
    rules: [threshold()],
    steps: [
      at(100, 0),
      { at: 101, created: 76, readings: [['x', 76, 11]] },
      { at: 102, created: 77, readings: [['x', 77, 0]] },
    ],
    expected: ['raised@76', 'cleared@77'],
  },
  {
    name: 'after a clock was set back, which another metric has shown',
    rules: [threshold()],
    steps: [
      at(100, 0),
      { at: 101, created: 76, readings: [['z', 76, 1]] },
      { at: 102, created: 77, readings: [['x', 77, 11]] },
    ],
    expected: ['raised@77'],
  },
  {
    name: 'a duration begins anew when the clock is set back, and needs no other reading',
    rules: [threshold({ duration_s: 60 })],
    steps: [at(100, 11), { at: 130, created: 80, readings: [['z', 80, 1]] }, pass(190.9), pass(191.1)],
    expected: ['raised@140'],
  },
  {
    name: 'an alert stays when the clock is set back',
    rules: [threshold()],
    steps: [
      at(100, 11),
      { at: 101, created: 76, readings: [['x', 76, 11]] },
      { at: 110, created: 85, readings: [['x', 85, 0]] },
    ],
    expected: ['raised@100', 'cleared@85'],
  },
  {
    name: 'what waits is evaluated when the clock is set back',
    rules: [threshold({ lateness_s: 10 })],
    steps: [
      at(100, 11),
      { at: 101, created: 76, readings: [['x', 76, 0]] },
      { at: 102, created: 77, readings: [['x', 77, 12]] },
      pass(114),
    ],
    expected: ['raised@100', 'cleared@76', 'raised@77'],
  },
  {
    name: 'a reading ahead of its envelope makes others old up to a second after that',
    rules: [threshold()],
    steps: [
      { at: 100, readings: [['x', 400, 0]] },
      { at: 101, readings: [['x', 100.9, 11]] },
      { at: 102, readings: [['x', 101.5, 11]] },
      { at: 103, readings: [['x', 103, 0]] },
    ],
    expected: ['raised@101.5', 'cleared@103'],
  },
  {
    name: 'with a lateness, too',
    rules: [threshold({ lateness_s: 5 })],
    steps: [{ at: 100, readings: [['x', 400, 0]] }, pass(107), { at: 110, readings: [['x', 110, 11]] }, pass(117)],
    expected: ['raised@110'],
  },
];

/** Devices that send what they have gathered. */
const batches: readonly History[] = [
  {
    name: 'a rule with a lateness of hours takes readings of the last hours, with their own times',
    rules: [threshold({ lateness_s: 7200, duration_s: 60 })],
    steps: [
      {
        at: 7200,
        readings: [
          ['x', 60, 0],
          ['x', 3600, 11],
          ['x', 3660, 12],
          ['x', 3720, 0],
          ['x', 7140, 12],
        ],
      },
      pass(7261.5),
      pass(9000),
    ],
    expected: ['past@3660-3720'],
  },
  {
    name: 'a logger that sends one metric after the other',
    rules: [threshold({ lateness_s: 7200 })],
    steps: [
      {
        at: 7200,
        readings: [
          ['x', 60, 0],
          ['x', 7190, 0],
        ],
      },
      {
        at: 7201,
        readings: [
          ['y', 3600, 11],
          ['y', 3660, 0],
          ['y', 7190, 12],
        ],
      },
      pass(7300),
    ],
    expected: ['past@3600-3660', 'raised@7190'],
  },
  {
    name: 'a threshold also takes older readings',
    rules: [threshold({ lateness_s: 3600 })],
    steps: [{ at: 7200, readings: [['x', 0, 11]] }, { at: 7201, readings: [['y', 3602, 11]] }, pass(7300)],
    expected: ['raised@0'],
  },
  {
    name: 'also what was held back on its way',
    rules: [threshold({ lateness_s: 3600 })],
    steps: [{ at: 7200, created: 3601, readings: [['x', 3601, 11]] }, pass(7300)],
    expected: ['raised@3601'],
  },
];

type Sent = readonly (readonly [timeS: number, value: number])[];
const upload = (atS: number, ...sent: Sent): HistoryStep => ({
  at: atS,
  readings: sent.map(([timeS, value]) => ['x', timeS, value]),
});
const EXCURSION: Sent = [
  [100, 0],
  [200, 11],
  [300, 12],
  [400, 0],
];

/** Late readings and backlogs, with rules that have no `lateness_s`. */
const late: readonly History[] = [
  {
    name: 'a reading that is 90 s late raises the alert within seconds, and a late all-clear ends it',
    rules: [threshold()],
    steps: [upload(100, [10, 11]), pass(104.5), upload(104.6, [20, 0]), pass(105)],
    expected: ['raised@10', 'cleared@20'],
  },
  {
    name: 'a late all-clear ends a live alert',
    rules: [threshold()],
    steps: [at(0, 11), upload(200, [100, 0])],
    expected: ['raised@0', 'cleared@100'],
  },
  {
    name: 'an excursion inside a backlog is a past alert',
    rules: [threshold()],
    steps: [upload(9000, ...EXCURSION), pass(9100)],
    expected: ['past@200-400'],
  },
  {
    name: 'an excursion is a past alert when each reading of the backlog has its own message',
    rules: [threshold()],
    steps: [...EXCURSION.map((sent, index) => upload(9000 + 10 * index, sent)), pass(9100)],
    expected: ['past@200-400'],
  },
  {
    name: 'an excursion is a past alert when live readings arrived first',
    rules: [threshold({ duration_s: 100 })],
    steps: [at(8999, 0), ...EXCURSION.map((sent, index) => upload(9000 + 10 * index, sent)), pass(9200)],
    expected: ['past@300-400'],
  },
  {
    name: 'a backlog leaves the live alert that arrived first alone',
    rules: [threshold()],
    steps: [at(8999, 11), upload(9000, ...EXCURSION, [8000, 11]), pass(9200)],
    expected: ['raised@8999', 'past@200-400'],
  },
  {
    name: 'an excursion at the end of a backlog ended before the live readings that arrived first',
    rules: [threshold()],
    steps: [at(8999, 0), upload(9000, [200, 11]), pass(9200)],
    expected: ['past@200-8999'],
  },
  {
    name: 'a duration elapses between a late reading and the recovery that arrived live before it',
    rules: [threshold({ duration_s: 5 })],
    steps: [at(0, 0), { at: 120, readings: [['x', 100, 0]] }, upload(123, [60, 11]), pass(145)],
    expected: ['past@65-100'],
  },
  {
    name: 'the same when the recovery is the first reading that the rule sees',
    rules: [threshold({ duration_s: 5 })],
    steps: [{ at: 120, readings: [['x', 100, 0]] }, upload(123, [60, 11]), pass(190)],
    expected: ['past@65-100'],
  },
  {
    name: 'a late excursion that the live recovery ended before its duration raises nothing',
    rules: [threshold({ duration_s: 50 })],
    steps: [at(0, 0), { at: 120, readings: [['x', 100, 0]] }, at(122, 0), upload(123, [60, 11]), pass(900)],
    expected: [],
  },
  {
    name: 'a past alert ends at the first good live reading, however many have followed',
    rules: [threshold()],
    steps: [...[0, 600, 660, 720, 780, 840].map((timeS) => at(timeS, 0)), upload(841, [480, 11], [540, 12]), pass(863)],
    expected: ['past@480-600'],
  },
  {
    name: 'the last value of an older backlog message holds only until the newer one that arrived first',
    rules: [threshold({ duration_s: 150 })],
    steps: [at(0, 0), at(8999, 0), upload(9000, [500, 0]), upload(9001, [400, 11]), pass(9900)],
    expected: [],
  },
  {
    name: 'an excursion whose late and live parts reach the duration only together is a past alert',
    rules: [threshold({ duration_s: 40 })],
    steps: [at(0, 0), at(100, 11), at(110, 11), at(120, 0), upload(160, [70, 11], [80, 11], [90, 11]), pass(190)],
    expected: ['past@110-120'],
  },
  {
    name: 'the duration of a live excursion counts from its start in the backlog',
    rules: [threshold({ duration_s: 300 })],
    steps: [at(0, 0), at(400, 11), upload(401, [10, 11]), pass(510), at(520, 0), pass(1200)],
    expected: ['raised@400', 'cleared@520'],
  },
  {
    name: 'a live reading between two outages separates their excursions',
    rules: [threshold({ duration_s: 5 })],
    steps: [at(0, 0), at(100, 0), at(200, 0), upload(300, [60, 11], [160, 11]), pass(330)],
    expected: ['past@65-100', 'past@165-200'],
  },
  {
    name: 'a late excursion that continues as the live alert is not also a past one',
    rules: [threshold({ duration_s: 5 })],
    steps: [at(0, 0), at(200, 11), upload(201, [60, 11]), pass(300), at(310, 0), pass(1000)],
    expected: ['raised@205', 'cleared@310'],
  },
  {
    name: 'a backlog that ends in an excursion raises a live alert',
    rules: [threshold()],
    steps: [upload(9000, ...EXCURSION, [8000, 11]), pass(9100)],
    expected: ['past@200-400', 'raised@8000'],
  },
  {
    name: 'a backlog that is uploaded twice is reported once, and a live alert is not reported again as a past one',
    rules: [threshold()],
    steps: [
      at(10, 11),
      at(20, 0),
      upload(9000, ...EXCURSION),
      upload(9050, [10, 11], [20, 0], ...EXCURSION),
      pass(9200),
    ],
    expected: ['raised@10', 'cleared@20', 'past@200-400'],
  },
  {
    name: 'backlog messages may come newest first',
    rules: [threshold()],
    steps: [at(8999, 0), upload(9000, [500, 11], [600, 0]), upload(9001, ...EXCURSION), pass(9200)],
    expected: ['past@500-600', 'past@200-400'],
  },
  {
    name: 'a sensor that sends only changes: its late readings last until the next one',
    rules: [threshold({ duration_s: 900, clear_after_s: 60 })],
    steps: [upload(9000, [100, 11], [200, 0], [1000, 11], [3000, 0]), pass(9200)],
    expected: ['past@1900-3060'],
  },
  {
    name: 'the same behind live readings',
    rules: [threshold({ duration_s: 900, clear_after_s: 60 })],
    steps: [at(8999, 0), upload(9000, [100, 11], [200, 0], [1000, 11], [3000, 0]), pass(9200)],
    expected: ['past@1900-3060'],
  },
  {
    name: 'a duration that is nearly over does not end between two messages of a backlog',
    rules: [threshold({ duration_s: 900 })],
    steps: [upload(9000, [100, 11], [999, 11]), pass(9004), upload(9005, [1100, 11], [1200, 0]), pass(9200)],
    expected: ['past@1000-1200'],
  },
  {
    name: 'a live reading raises its alert at once during an upload',
    rules: [threshold()],
    steps: [upload(9000, ...EXCURSION), at(9001, 11)],
    expected: ['past@200-400', 'raised@9001'],
  },
  {
    name: 'a device that is always late does not postpone its alert',
    rules: [threshold()],
    steps: [100, 101, 102, 103, 104, 105].map((atS) => upload(atS, [atS - 90.5, 11], [atS - 90, 11])),
    expected: ['raised@9.5'],
  },
  {
    name: 'a withheld alert of a device that is disabled is never raised',
    rules: [threshold()],
    steps: [upload(9000, [200, 11]), { at: 9001, devices: [{ disabled: true }] }, pass(9100)],
    expected: [],
  },
];

/** Devices that are taken out of service. */
const disabled: readonly History[] = [
  {
    name: 'what is raised about a device is taken back when it is disabled, and nothing begins',
    rules: [threshold(), absence({ id: 'silent' })],
    steps: [at(0, 11), { at: 5, devices: [{ disabled: true }] }, at(6, 11), pass(100)],
    expected: ['raised@0', 'cancelled@5'],
  },
  {
    name: 'a duration of a device that was disabled meanwhile raises nothing',
    rules: [threshold({ duration_s: 10 })],
    steps: [at(0, 11), { at: 5, devices: [{ disabled: true }] }, pass(20)],
    expected: [],
  },
  {
    name: 'a device that is enabled again is watched again',
    rules: [threshold()],
    steps: [
      at(0, 11),
      { at: 5, devices: [{ disabled: true }] },
      { at: 10, devices: [{ disabled: false }] },
      at(11, 11),
    ],
    expected: ['raised@0', 'cancelled@5', 'raised@11'],
  },
];

const zoned = (changes: Record<string, unknown> = {}): Rule =>
  threshold({ scope: { metrics: ['x'], zones: ['budapest'] }, ...changes });
const leave = (timeS: number): HistoryStep => ({ at: timeS, devices: [{ zones: [] }] });
const comeBack = (timeS: number): HistoryStep => ({ at: timeS, devices: [{}] });

/** Devices that send only changes and return to a rule's scope. A replay sees only the current scope, hence `mostBehind`. */
const returning: readonly History[] = [
  {
    name: 'an alert is raised again when its device returns to the zone, and clears as usual',
    rules: [zoned()],
    steps: [at(0, 11), leave(5), pass(10), pass(15), comeBack(20), pass(22), at(30, 0)],
    expected: ['raised@0', 'cancelled@5', 'raised@20', 'cleared@30'],
    mostBehind: 0,
  },
  {
    name: 'an alert is raised again when its device regains the tag, and is not repeated meanwhile',
    rules: [threshold({ scope: { metrics: ['x'], tags: ['door'] }, repeat_every_s: 30 })],
    steps: [at(0, 11), { at: 5, devices: [{}] }, pass(99), { at: 100, devices: [{ tags: ['door'] }] }, pass(102)],
    expected: ['raised@0', 'cancelled@5', 'raised@100'],
    world: { devices: [{ tags: ['door'] }] },
    mostBehind: 0,
  },
  {
    name: 'a value that was superseded outside the scope raises nothing, even within the clear delay',
    rules: [zoned({ clear_after_s: 60 })],
    steps: [at(0, 11), leave(5), at(10, 0), comeBack(20), pass(22), at(25, 0), pass(100)],
    expected: ['raised@0', 'cancelled@5'],
    mostBehind: 1,
  },
  {
    name: 'a value that crossed the limit outside the scope starts the duration on return',
    rules: [zoned({ duration_s: 5 })],
    steps: [at(0, 0), leave(5), at(10, 11), pass(18), comeBack(20), pass(22), pass(27)],
    expected: ['raised@25'],
    mostBehind: 0,
  },
  {
    name: 'a duration that began in the scope elapses outside it, and raises the alert on return',
    rules: [zoned({ duration_s: 10 })],
    steps: [at(0, 11), leave(5), pass(15), comeBack(20), pass(22)],
    expected: ['raised@20'],
    mostBehind: 1,
  },
  {
    name: 'a backlog outside the scope is no past alert, and supersedes the value',
    rules: [zoned()],
    steps: [at(0, 11), leave(5), upload(9000, ...EXCURSION), pass(9100), comeBack(9200), pass(9300)],
    expected: ['raised@0', 'cancelled@5'],
    mostBehind: 1,
  },
  {
    name: 'a device that returns during a mute raises its alert at the end of the mute',
    rules: [zoned({ mutes: [{ from: '2023-11-14T22:13:30Z', until: '2023-11-14T22:14:20Z' }] })],
    steps: [at(0, 11), leave(5), comeBack(20), pass(30), pass(62)],
    expected: ['raised@0', 'cancelled@5', 'raised@60'],
    mostBehind: 0,
  },
];

const all: readonly History[] = [...histories, ...lasting, ...clocks, ...batches, ...late, ...disabled, ...returning];
for (const { name, rules, steps, expected, world, mostBehind = 3 } of all) {
  test(name, async () => assert.deepEqual(await tellHistory(rules, steps, {}, world), expected));
  test(`${name}: also when all is in the log twice`, async () => {
    assert.deepEqual(await tellHistory(rules, steps, { twice: true }, world), expected);
  });
  for (const keptBehind of [0, 1, 3].filter((behind) => behind <= mostBehind)) {
    test(`${name}: also when another worker goes on after each step, from ${keptBehind} before`, async () => {
      assert.deepEqual(await tellHistory(rules, steps, { keptBehind }, world), expected);
    });
  }
}
