import type { DropCode } from './drop-codes.ts';

/** Takes the place of a value that a parser or decoder cannot read, so that its loss is reported under its metric. */
export class UnreadValue {
  readonly code: DropCode;
  readonly reason: string;

  constructor(code: DropCode, reason: string) {
    this.code = code;
    this.reason = reason;
  }
}
