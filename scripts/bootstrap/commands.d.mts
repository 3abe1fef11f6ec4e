interface Command {
  /** Whether the command runs from the compiled tree. */
  readonly built: boolean;
  readonly script?: string;
}

export const COMMANDS: Readonly<Record<string, Command>>;
