import type { Command } from 'commander';
import { z } from 'zod';
import { parseOptions } from '../../firmware-sim/commands/option-values.ts';
import { UsageError } from '../../firmware-sim/usage-error.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';

/** Schemas by flag name in camel case. */
export type Flags = Readonly<Record<string, z.ZodType>>;
export type FlagValues<Shape extends Flags> = z.output<z.ZodObject<Shape>>;

const usages = new WeakMap<z.ZodType, { readonly value: string; readonly help: string }>();

/** @param value placeholder in the help, such as `<n>`; empty for a switch */
export function flag<Schema extends z.ZodType>(value: string, help: string, schema: Schema): Schema {
  const own = schema.clone();
  usages.set(own, { value, help });
  return own;
}

export const switchFlag = (help: string) => flag('', help, z.boolean().default(false));

export const STRICT_FLAG = switchFlag('also fail for a warning, such as a time beyond its limit');

export const textFlag = (value: string, help: string) => flag(value, help, z.string().optional());

export function countFlag(help: string, fallback: number, max = 999_999) {
  return flag('<n>', `${help} (default: ${fallback})`, wholeNumber(1, max).default(fallback));
}

export const seedFlag = (help: string) => flag('<n>', `${help} (default: 1)`, wholeNumber(0, 999_999_999).default(1));

export function wholeNumber(min: number, max: number) {
  const rule = `must be a whole number from ${min} to ${max}`;
  return z.string().regex(/^\d+$/, rule).transform(Number).pipe(z.number(rule).min(min, rule).max(max, rule));
}

export const oneOf = <T extends string>(choices: readonly T[]) =>
  z.enum(choices, `must be one of ${choices.join(', ')}`);

/** Adds `--json` and every flag that was declared with `flag`. */
export function addFlags(command: Command, flags: Flags): Command {
  for (const [key, schema] of Object.entries(flags)) {
    const usage = usages.get(schema);
    const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (usage !== undefined) command.option(`--${name} ${usage.value}`.trim(), usage.help);
  }
  return command.option('--json', 'print the result as JSON on the last line');
}

/** @throws CommandFailure listing all invalid flags of a parsed command */
export function readFlags<Shape extends Flags>(command: Command, flags: Shape): FlagValues<Shape> & { json: boolean } {
  try {
    return { ...parseOptions(z.object(flags), command.opts()), json: command.getOptionValue('json') === true };
  } catch (error) {
    throw error instanceof UsageError ? new CommandFailure(error.message, { cause: error }) : error;
  }
}

export function parseFlags<Shape extends Flags>(command: Command, flags: Shape, argv: readonly string[]) {
  return readFlags(addFlags(command, flags).parse(argv), flags);
}
