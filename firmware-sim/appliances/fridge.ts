import { DOOR_OPEN_S } from '../../contracts/redis/demo.ts';

/** Temperatures are in °C. */
const ROOM = 22;
const EVAPORATOR = 0;
const THERMOSTAT = { on: 5, off: 3 };
/** Time constants of the air inside, in seconds. An open door takes it past 8 °C within 20 s. */
const TIME_CONSTANT_S = { open: 60, cooling: 60, insulated: 1200 };

/** A fridge whose compressor cycles between 3 and 5 °C, and whose door closes by itself. */
export class Fridge {
  temperature = 4;
  #isCooling = false;
  #closesInS = 0;

  get isDoorOpen(): boolean {
    return this.#closesInS > 0;
  }

  openDoor(): void {
    this.#closesInS = DOOR_OPEN_S;
  }

  advance(seconds: number): void {
    if (this.temperature >= THERMOSTAT.on) this.#isCooling = true;
    if (this.temperature <= THERMOSTAT.off) this.#isCooling = false;
    if (this.isDoorOpen) this.#approach(ROOM, seconds / TIME_CONSTANT_S.open);
    else if (this.#isCooling) this.#approach(EVAPORATOR, seconds / TIME_CONSTANT_S.cooling);
    else this.#approach(ROOM, seconds / TIME_CONSTANT_S.insulated);
    this.#closesInS = Math.max(0, this.#closesInS - seconds);
  }

  /** Newton's law of cooling. */
  #approach(target: number, timeConstants: number): void {
    this.temperature = target + (this.temperature - target) * Math.exp(-timeConstants);
  }
}
