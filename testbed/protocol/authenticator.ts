import { totpCode, totpStepAt } from '../../core/access/totp.ts';

export const CODE_STEP_MS = 30_000;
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

  /** The code that it shows now. It is accepted for at least 30 s, wherever in its step it was read. */
  code(): string {
    return this.codeAt(Date.now());
  }

  /** The next step's code, for a second use. The server accepts it early because it tolerates clock drift. */
  nextCode(): string {
    return this.codeAt(Date.now() + CODE_STEP_MS);
  }

  /** For a test that also sets the verifier's time. On a running clock, a past code can expire in transit. */
  codeAt(timeMs: number): string {
    return totpCode(this.secret, totpStepAt(timeMs));
  }
}
