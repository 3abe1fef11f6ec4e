import type { FieldError, Outcome, OperationError } from '../control/outcome.ts';
import { CommandFailure, UsageFailure } from '../platform/lifecycle/command-failure.ts';

/** Members that are typed otherwise than `--member`: `''` for an argument. */
export type OptionNames = Readonly<Record<string, string>>;

/** What was asked for; a refusal ends the command, in the words of its options. */
export function takeOutcome<T>(outcome: Outcome<T>, names: OptionNames = {}): T {
  if (outcome.ok) return outcome.value;
  throw failureOf(outcome.error, names);
}

function failureOf({ code, detail, errors, about }: OperationError, names: OptionNames): CommandFailure {
  const [first] = errors ?? [];
  if (first !== undefined) return new UsageFailure(inOptions(first, names), { code });
  const hint = code === 'device-retired' ? ` with "telltale devices enable ${about ?? '<device>'} --retired"` : '';
  return new CommandFailure(`${detail}${hint}`, { code });
}

function inOptions({ pointer, detail }: FieldError, names: OptionNames): string {
  const [, member = ''] = pointer.split('/');
  return `${names[member] ?? `--${member}`} ${detail}`.trim();
}

/** The same of a file, in which each mistake has a line of its own. */
export function takeListed<T>(outcome: Outcome<T>, head: string, describe: (error: FieldError) => string): T {
  if (outcome.ok) return outcome.value;
  const { code, errors, detail } = outcome.error;
  if (errors === undefined) throw new CommandFailure(detail, { code });
  throw new CommandFailure(`${head}\n${errors.map((error) => `  ${describe(error)}`).join('\n')}`, { code });
}
