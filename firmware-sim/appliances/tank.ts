/** The pump starts above the limit of the demo's rule, so an unattended demo raises only earthquake alerts. */
const PUMP_PERCENT = { on: 35, off: 90 };
const PERCENT_PER_S = { use: 0.1, pump: 0.6 };

/** A water tank that drains steadily, and that a pump refills. */
export class Tank {
  levelPercent = 70;
  #isPumping = false;

  advance(seconds: number): void {
    if (this.levelPercent <= PUMP_PERCENT.on) this.#isPumping = true;
    if (this.levelPercent >= PUMP_PERCENT.off) this.#isPumping = false;
    this.levelPercent += seconds * ((this.#isPumping ? PERCENT_PER_S.pump : 0) - PERCENT_PER_S.use);
  }
}
