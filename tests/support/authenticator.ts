import { totpCode, totpStepAt } from '../../core/access/totp.ts';

const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/** An authenticator, as people have one on their phones. */
export class Authenticator {
  /** Its bytes. */
  readonly secret: Uint8Array;

  /** @param secret as people would type it */
  constructor(secret: string) {
    const bits = Array.from(secret, (letter) => BASE32.indexOf(letter).toString(2).padStart(5, '0')).join('');
    this.secret = Uint8Array.from(bits.match(/.{8}/g) ?? [], (byte) => parseInt(byte, 2));
  }

  /** @param stepsOff how wrong its clock is, in steps of 30 s */
  code(stepsOff = 0): string {
    return totpCode(this.secret, totpStepAt(Date.now()) + stepsOff);
  }
}
