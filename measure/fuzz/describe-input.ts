import fc from 'fast-check';

const MAX_CHARACTERS = 4000;

/** Formats a counterexample for pasting into a test: bytes as hex, anything else as source code. */
export function describeInput(input: unknown): string {
  const text = input instanceof Uint8Array ? `hex ${Buffer.from(input).toString('hex')}` : fc.stringify(input);
  if (text.length <= MAX_CHARACTERS) return text;
  return `${text.slice(0, MAX_CHARACTERS)}… (${text.length} characters)`;
}
