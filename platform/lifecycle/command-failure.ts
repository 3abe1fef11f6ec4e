interface FailureOptions extends ErrorOptions {
  /** Machine-readable error code; see contracts/operations/error-codes.ts. */
  readonly code?: string;
}

/** An error that the user can fix. Printed without a stack trace. */
export class CommandFailure extends Error {
  override readonly name: string = 'CommandFailure';
  readonly code: string | undefined;

  constructor(message: string, options: FailureOptions = {}) {
    super(message, options);
    this.code = options.code;
  }
}

/** Invalid command-line arguments; nothing was executed. */
export class UsageFailure extends CommandFailure {
  override readonly name = 'UsageFailure';
}
