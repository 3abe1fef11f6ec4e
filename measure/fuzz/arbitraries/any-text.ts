import * as fc from 'fast-check';

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

/** fast-check is biased towards small code points, and so towards control characters. */
const character = fc
  .nat(0x10_ffff - SURROGATES)
  .map((code) => String.fromCodePoint(code < FIRST_SURROGATE ? code : code + SURROGATES));

/**
 * Strings of any code points except lone surrogates. Equivalent to fast-check's `binary` unit, which spends a second
 * per process enumerating a million characters.
 */
export function unicodeStringArbitrary(constraints: fc.StringSharedConstraints = {}): fc.Arbitrary<string> {
  return fc.string({ ...constraints, unit: character });
}
