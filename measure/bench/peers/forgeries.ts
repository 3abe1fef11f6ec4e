import assert from 'node:assert/strict';
import { createSigningKey } from '../../../firmware-sim/fleet/create-device.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { runClosedLoop } from '../../../testbed/load/closed-loop.ts';
import { createPack, SHAPES } from './messages.ts';
import type { Side } from './side.ts';

const DEADLINE_MS = 10_000;
const REFUSAL = 'http-401';

/** Sends a message that another key has signed, and one that was altered after its signing. */
export async function assertRefusesForgeries(side: Side, [device]: readonly FleetDevice[], stop: AbortSignal) {
  assert.ok(device);
  const pack = createPack(device.id, SHAPES.readings, [[0, Date.now() * 1000, 1]]);
  const impostor = { ...device, key: { ...device.key, private_key: createSigningKey() } };
  const genuine = side.encoderOf(device)(pack);
  const forgeries = [side.encoderOf(impostor)(pack), Buffer.from(genuine.toString().replace('"v":1', '"v":2'))];
  const limits = { warmUpMs: 0, windowMs: DEADLINE_MS, mayRunOut: true, stop };
  const { failures } = await runClosedLoop({ connect: side.connect, requests: [forgeries], ...limits });
  assert.deepEqual([...failures], [[REFUSAL, forgeries.length]], `each forged message must get ${REFUSAL}`);
}
