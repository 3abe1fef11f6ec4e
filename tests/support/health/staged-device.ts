import assert from 'node:assert/strict';
import { deliver } from '../../../testbed/protocol/deliver.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

const AXES = ['acc_x', 'acc_y', 'acc_z'] as const;
const STEP_S = 1 / 16;
/** Long enough for every rule to decide. The worker refines its estimate for as long as the ground shakes. */
const SHAKING_S = 5;
/** At most 1,000 records fit a message. */
const SAMPLES_PER_BACKLOG_MESSAGE = 300;
/** The platform learns the reporting interval from the span of a message, which a late report must not widen. */
const SAMPLES_PER_MESSAGE = 3 / STEP_S;
const MESSAGES_BEFORE_DEATH = 2;

export interface Behaviour {
  /** How far its clock is ahead. */
  readonly aheadS?: number;
  /** Of a thermometer: its record, instead of a temperature in °C. */
  readonly record?: (isHot: boolean) => object;
  /** Of an accelerometer: the axes that it sends. */
  readonly axes?: readonly string[];
  readonly isStuck?: boolean;
  /** It sends a few messages, and then none. */
  readonly dies?: boolean;
}

/** A thermometer or accelerometer that signs and posts its readings to ingest. */
export class StagedDevice {
  readonly signer: SignedDevice;
  /** The true time at which the event began, Unix seconds. */
  eventS = Infinity;
  readonly #kind: 'fridge' | 'earthquake';
  readonly #behaviour: Behaviour;
  #sampledS: number | undefined;
  #messages = 0;

  constructor(id: string, kind: 'fridge' | 'earthquake', behaviour: Behaviour) {
    this.signer = new SignedDevice(id);
    this.#kind = kind;
    this.#behaviour = behaviour;
  }

  /** Whether it is going to die, but has a message left. */
  get isDying(): boolean {
    return this.#behaviour.dies === true && this.#messages < MESSAGES_BEFORE_DEATH;
  }

  /** Sends what it has measured since the last call. The first call includes the past that rules need to warm up. */
  async report(ingestPort: number): Promise<void> {
    if (this.#behaviour.dies === true && !this.isDying) return;
    const { aheadS = 0 } = this.#behaviour;
    for (const records of this.#measure(Date.now() / 1000, aheadS)) {
      const request = this.signer.request({
        body: JSON.stringify(records),
        createdS: Math.floor(Date.now() / 1000 + aheadS),
      });
      const reply = await deliver(ingestPort, request);
      assert.equal(reply.status, 202, reply.body);
    }
    this.#messages += 1;
  }

  *#measure(nowS: number, aheadS: number): Generator<readonly object[]> {
    const { record, axes = AXES, isStuck = false } = this.#behaviour;
    if (this.#kind === 'fridge') {
      const isHot = nowS >= this.eventS;
      yield [{ t: nowS + aheadS, ...(record?.(isHot) ?? { n: 'temperature', u: 'Cel', v: isHot ? 30 : 4 }) }];
      return;
    }
    const limit = this.#sampledS === undefined ? SAMPLES_PER_BACKLOG_MESSAGE : SAMPLES_PER_MESSAGE;
    this.#sampledS ??= Math.floor(nowS) - (isStuck ? 50 : 15);
    while (this.#sampledS + STEP_S <= nowS) {
      const records: object[] = [];
      for (let count = 0; count < limit && this.#sampledS + STEP_S <= nowS; count += 1) {
        const timeS = (this.#sampledS += STEP_S);
        const amplitude = timeS >= this.eventS && timeS < this.eventS + SHAKING_S ? 0.1 : 0.001;
        for (const [index, n] of axes.entries()) {
          records.push({
            n,
            u: 'm/s2',
            t: timeS + aheadS,
            v: isStuck ? 0.013 : amplitude * Math.sin(25 * (timeS % 1000) + index),
          });
        }
      }
      yield records;
    }
  }
}
