import { CommandFailure } from '../../runtime/process/failure.ts';

const SECTION = /^## Your own device\n(.*?)^## /ms;
const BLOCK = /^```sh\n(.*?)^```$/gms;

/** Extracts the README's first-alert commands, one list per terminal. */
export function readTerminals(readme: string): readonly (readonly string[])[] {
  const [, section = ''] = SECTION.exec(readme) ?? [];
  const terminals = [...section.matchAll(BLOCK)].map(([, block = '']) => block.trimEnd().split('\n'));
  if (terminals.length !== 2) throw new CommandFailure('README.md has no section "Your own device" with two terminals');
  return terminals;
}
