/** What the devices send during the night. Times are seconds from its start. */
import { setTimeout as delay } from 'node:timers/promises';
import { deliver } from '../../../testbed/protocol/deliver.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

export const NIGHT = { powerOffS: 20, leakS: 85, restartS: 100, powerOnS: 150, endS: 310 };
export const CROSSINGS = 17;
export const SITES = ['North', 'Office', 'Store'] as const;

/** The devices that lose power start again within this time, and then report when they are next due. */
const TRICKLE_S = 20;
const INTERVALS_S = [10, 10, 10, 10, 15, 15, 20, 20, 30, 30, 60, 10, 15, 20, 3600];
const CROSSING_S = 10;
const RETRY_MS = 1000;

export interface NightDevice {
  readonly name: string;
  readonly site: (typeof SITES)[number];
  readonly intervalS: number;
  readonly signer: SignedDevice;
  /** Its SenML record at that time; undefined while it has no power. */
  readonly recordAt: (atS: number) => object | undefined;
}

function defineDevice(name: string, site: NightDevice['site'], intervalS: number, recordAt: NightDevice['recordAt']) {
  return { name, site, intervalS, recordAt, signer: new SignedDevice(name.toLowerCase().replaceAll(' ', '-')) };
}

const COLD = { n: 'temperature', u: 'Cel', v: 4 };
const poweredUnlessBefore = (backS: number) => (atS: number) =>
  atS <= NIGHT.powerOffS || atS >= backS ? COLD : undefined;
const isHumid = (atS: number): boolean => atS < CROSSINGS * CROSSING_S && atS % CROSSING_S !== 0;

export function createDevices() {
  const freezer = defineDevice('Freezer', 'North', 10, poweredUnlessBefore(Infinity));
  const fridges = [...INTERVALS_S, ...INTERVALS_S].slice(1).map((intervalS, index) => {
    const backS = NIGHT.powerOnS + (index % TRICKLE_S);
    return defineDevice(`Fridge ${index + 1}`, 'North', intervalS, poweredUnlessBefore(backS));
  });
  const leak = defineDevice('Boiler room', 'Office', 5, (atS) => ({ n: 'leak', vb: atS >= NIGHT.leakS }));
  const humidity = defineDevice('Cellar', 'Store', CROSSING_S / 2, (atS) => ({
    n: 'humidity',
    u: '%RH',
    v: isHumid(atS) ? 74 : 60,
  }));
  const steady = Array.from({ length: 8 }, (_, index) =>
    defineDevice(`Cooler ${index + 1}`, index % 2 === 0 ? 'Office' : 'Store', 10, () => COLD),
  );
  return { freezer, leak, humidity, all: [freezer, ...fridges, leak, humidity, ...steady] };
}

export interface NightClock {
  readonly startMs: number;
  readonly stop: AbortSignal;
}

export const waitUntilSecond = ({ startMs, stop }: NightClock, atS: number): Promise<void> =>
  delay(Math.max(0, startMs + atS * 1000 - Date.now()), undefined, { signal: stop });

/** Sends a device's reports in order. Like firmware with a queue, it retries while ingest is down. */
export async function playDevice(device: NightDevice, ingestPort: number, clock: NightClock): Promise<void> {
  for (let atS = 0; atS < NIGHT.endS; atS += device.intervalS) {
    const record = device.recordAt(atS);
    if (record === undefined) continue;
    await waitUntilSecond(clock, atS);
    const pack = [{ ...record, t: clock.startMs / 1000 + atS }];
    const send = () => deliver(ingestPort, device.signer.pack(pack)).catch(() => undefined);
    let response = await send();
    for (; response === undefined; response = await send()) await delay(RETRY_MS, undefined, { signal: clock.stop });
    if (response.status !== 202) throw new Error(`ingest rejected a report of ${device.name}: ${response.body}`);
  }
}
