import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CaptureReplay } from '../../../../../services/gateway/sources/capture-replay.ts';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

const HOUR = 3600;
const DAY = 24 * HOUR;
const KEPT = { isBacklog: true };
const RESTART = 'restart';

/** Arrival and the sensor's clock in seconds from the start, and what differs from a prompt message. */
type Message = readonly [atS: number, clockS: number, rest?: object];

const utc = (clockS: number): string => new Date((START_S + clockS) * 1000).toISOString();
const local = (clockS: number): string => utc(clockS).slice(0, 19);

/** Returns the time of each reading of a Tasmota that writes local time, in seconds from the start. */
function timesOf(messages: readonly (Message | typeof RESTART)[]): number[] {
  let gateway = openDecoder();
  return messages.flatMap((message, index) => {
    if (message === RESTART) {
      gateway = openDecoder({}, JSON.parse(JSON.stringify(gateway.decoder.snapshot())));
      return [];
    }
    const [atS, clockS, rest] = message;
    const body = { Time: local(clockS), AM2301: { Temperature: index } };
    const { readings } = gateway.send('tele/cellar/SENSOR', body, { at: START_S + atS, ...rest });
    return readings.map(({ time }) => Number((time - START_S).toFixed(3)));
  });
}

const UNSET = -START_S;
const NEPAL = 5.75 * HOUR;

// oxfmt-ignore
const CASES: readonly (readonly [string, readonly (Message | typeof RESTART)[], readonly number[]])[] = [
  ['a zone is learned, and survives a restart', [[0, NEPAL - 2], RESTART, [900, NEPAL + 60, KEPT]], [0, 60]],
  ['a clock that was never compared is not trusted', [[900, 60, KEPT], [901, 120, KEPT]], [900, 901]],
  ['a clock that disagrees loses its trust', [[0, 0], [60, 160], [900, 300, KEPT]], [0, 60, 900]],
  ['a clock that is days off is in no zone', [[0, -2 * DAY], [900, 60 - 2 * DAY, KEPT]], [0, 900]],
  ['a retained message costs no trust', [[0, 0], [60, -77, { retained: true }], [900, 99, KEPT]], [0, 99]],
  ['a prompt message has its arrival time, also amid kept ones', [[0, 0], [60, 57], [900, 897, KEPT]], [0, 60, 900]],
  ['values stay in order behind a clock at 1970', [[0, 0], [900, 60, KEPT], [901, UNSET, KEPT], [902, 180, KEPT]], [0, 60, 901, 902]],
  ['a time before the outage, or in the future, is not used', [[0, 0], RESTART, [900, -60, KEPT], [901, 2000, KEPT]], [0, 900, 901]],
  ['a slow clock does not reorder values', [[0, -3], RESTART, [900, -2, KEPT], [901, -2, KEPT]], [0, 0.001, 0.002]],
  ['summer time begins', [[0, HOUR], [900, HOUR + 60, KEPT], [901, 2 * HOUR + 120, KEPT]], [0, 60, 120]],
  ['summer time ends', [[0, 2 * HOUR], [DAY, 4 * HOUR, KEPT], [DAY, 3 * HOUR + 60, KEPT]], [0, 2 * HOUR, 2 * HOUR + 60]],
];
for (const [behaviour, messages, expected] of CASES)
  test(`kept messages: ${behaviour}`, () => assert.deepEqual(timesOf(messages), expected));

const shelly = (clockS: number, status: object) => ({
  src: 'shellyht-1',
  method: 'NotifyStatus',
  params: { ts: START_S + clockS, ...status },
});

test('a capture shows the own time of kept messages of each format, and a copy is dropped', () => {
  for (const [topic, body] of [
    ['a/events/rpc', (clockS: number) => shelly(clockS, { 'temperature:0': { tC: 4 } })],
    ['tele/a/SENSOR', (clockS: number) => ({ Time: utc(clockS), DS18B20: { Id: '01', Temperature: 4 } })],
    ['rtl_433/events', (clockS: number) => ({ time: local(clockS - HOUR).replace('T', ' '), model: 'A', humidity: 4 })],
  ] as const) {
    // A capture need not say which messages were kept.
    for (const mark of [true, undefined]) {
      const replay = new CaptureReplay();
      const decode = (atS: number, clockS: number, kept?: boolean) => {
        const payload = JSON.stringify(body(clockS));
        const result = replay.decodeLine(JSON.stringify({ at: START_S + atS, topic, payload, kept }));
        return typeof result === 'string' ? result : result.readings.map(({ time }) => time - START_S);
      };
      assert.deepEqual([decode(0, 0), decode(HOUR, 60, mark), decode(HOUR, 60, mark)], [[0], [60], []], topic);
    }
  }
});

test('of a message that was kept for over a week, only the alarm is taken', () => {
  const { read } = openDecoder();
  read('a/events/rpc', shelly(0, { 'flood:0': { alarm: false } }), { at: START_S });
  const body = shelly(60, { 'flood:0': { alarm: true }, 'temperature:0': { tC: 4 } });
  assert.deepEqual(read('a/events/rpc', body, { at: START_S + 8 * DAY, ...KEPT }), ['water_leak=true', '!too_old']);
});
