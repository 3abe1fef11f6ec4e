interface FailureOptions extends ErrorOptions {
  /** Machine-readable error code; see contracts/operations/error-codes.ts. */
  readonly code?: string;
}

/** Something that the person at the keyboard can mend: the message says it, a stack would not help. */
export class CommandFailure extends Error {
  override readonly name: string = 'CommandFailure';
  readonly code: string | undefined;

  constructor(message: string, options: FailureOptions = {}) {
    super(message, options);
    this.code = options.code;
  }
}

/** What was typed is wrong: nothing has been tried. */
export class UsageFailure extends CommandFailure {
  override readonly name = 'UsageFailure';
}
