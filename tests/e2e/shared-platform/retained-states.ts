import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { connectAsync } from 'mqtt';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { eventually } from '../../support/eventually.ts';
import { addGateway } from '../../support/gateway-platform.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import type { TestPlatform } from '../../support/platform.ts';

const RETAINED = true;
const SENSORS = ['hatch', 'floor', 'sink', 'shed', 'boiler', 'gate', 'lid'];

export async function followRetainedStates(platform: TestPlatform): Promise<void> {
  await using broker = await startMosquitto();
  await using world = await addGateway(platform, 'home', ['--mqtt', broker.url]);
  const { site, database } = world;
  /** With QoS 0, so that the broker queues nothing for an absent gateway. */
  const publish = async (...messages: (readonly [topic: string, payload: object | string, retain?: boolean])[]) => {
    const client = await connectAsync(broker.url, { reconnectPeriod: 0 });
    for (const [topic, payload, retain = false] of messages)
      await client.publishAsync(topic, typeof payload === 'string' ? payload : JSON.stringify(payload), { retain });
    await client.publishAsync('flush', '', { qos: 1 });
    await client.endAsync();
  };
  const announce = (id: string, config: object) =>
    [
      `homeassistant/binary_sensor/${id}/config`,
      { dev: { ids: id }, stat_t: `state/${id}`, ...config },
      RETAINED,
    ] as const;
  const shelly = (state: boolean) =>
    ['gate/events/rpc', { src: 'gate', method: 'NotifyStatus', params: { 'input:0': { state } } }, RETAINED] as const;
  let marks = 0;
  /** Returns each device's states, once a message that was sent after all others has been stored. */
  const storedStates = async (gateway: typeof site) => {
    await gateway.reaches('gateway_broker_catching_up', 0);
    for (const _roundTrip of [1, 2]) {
      await publish(['sensors/mark', { count: (marks += 1) }]);
      await eventually(async () => {
        const { rowCount } = await database.query(`SELECT FROM all_readings WHERE device_id = 'mark' AND value = $1`, [
          marks,
        ]);
        assert.equal(rowCount, 1);
      });
    }
    await gateway.reaches('gateway_queue_readings', 0);
    const { rows } = await database.query<{ device: string; states: boolean[] }>(
      `SELECT device_id AS device, array_agg(coalesce(value_bool, value = 1) ORDER BY time) AS states FROM all_readings
       WHERE device_id = ANY($1) GROUP BY 1`,
      [SENSORS],
    );
    // An on/off value may be restated.
    const changesOf = (states: boolean[]) => states.filter((state, index) => state !== states[index - 1]).join();
    return Object.fromEntries(rows.map(({ device, states }) => [device, changesOf(states)]));
  };
  const expectStates = async (expected: Record<string, string>, gateway = site) => {
    await eventually(async () => assert.deepEqual(await storedStates(gateway), expected));
  };

  // The hatch has only a retained state from before the gateway knew of it.
  await publish(['state/hatch', 'OFF', RETAINED], announce('hatch', { dev_cla: 'door' }));
  await publish(announce('floor', { dev_cla: 'moisture' }), announce('sink', { dev_cla: 'moisture' }));
  await site.adopt(
    [...SENSORS, 'mark'].map((sensor) => ({ sensor })),
    () =>
      publish(
        ['sensors/mark', { count: 0 }],
        ['sensors/lid', { door: 0 }, RETAINED],
        ['sensors/shed', { door: 'closed' }, RETAINED],
        ['sensors/boiler', { smoke: false }],
        shelly(false),
      ),
  );
  await publish(
    ['state/floor', 'ON', RETAINED],
    ['state/sink', 'ON', RETAINED],
    ['sensors/boiler', { smoke: true }, RETAINED],
  );
  await publish(['state/floor', 'OFF'], ['state/sink', 'OFF', RETAINED], ['sensors/boiler', { smoke: false }]);
  const before = {
    hatch: 'false',
    lid: 'false',
    shed: 'false',
    gate: 'false',
    floor: 'true,false',
    sink: 'true,false',
    boiler: 'false,true,false',
  };
  await expectStates(before);

  await broker.restart();
  await site.reaches('gateway_inputs_down', 0);
  await expectStates(before);

  await site[Symbol.asyncDispose]();
  await publish(
    ['sensors/shed', { door: 'open' }, RETAINED],
    ['sensors/lid', { door: 1 }, RETAINED],
    shelly(true),
    ['state/sink', 'ON', RETAINED],
    ['state/hatch', 'ON', RETAINED],
  );
  await site.start();
  const after = {
    ...before,
    lid: 'false,true',
    shed: 'false,true',
    gate: 'false,true',
    sink: 'true,false,true',
    hatch: 'false,true',
  };
  await expectStates(after);

  // The broker's copy of an alarm is stored again, but does not show that its sensor is alive.
  await site[Symbol.asyncDispose]();
  const restartedAt = new Date();
  await site.start();
  const repeated = `SELECT FROM all_readings WHERE device_id = 'sink' AND time > $1`;
  await eventually(async () => assert.notEqual((await database.query(repeated, [restartedAt])).rowCount, 0));
  await expectStates(after);
  const redis = new Redis(platform.stores.redisUrl);
  using _redis = { [Symbol.dispose]: () => redis.disconnect() };
  const wasSeenSince = async (device: string) =>
    ((await new PresenceReader(redis).read()).find(device)?.atUs ?? 0) > restartedAt.getTime() * 1000;
  await eventually(async () => assert.equal(await wasSeenSince('mark'), true));
  assert.equal(await wasSeenSince('sink'), false);

  await site[Symbol.asyncDispose]();
  assert.equal((await world.telltale('gateways', 'revoke', 'home', '--yes')).code, 0);
  await publish(['sensors/shed', { door: 'closed' }, RETAINED], ['sensors/mark', { count: 2.5 }, RETAINED]);
  await using next = await world.openSite('next');
  await eventually(async () =>
    assert.equal((await next.details()).sensors.find(({ sensor }) => sensor === 'mark')?.source, 'flat-json'),
  );
  await next.adopt(
    ['shed', 'mark'].map((sensor) => ({ sensor, resume: true })),
    () => Promise.resolve(),
  );
  await expectStates({ ...after, shed: 'false,true,false' }, next);
}
