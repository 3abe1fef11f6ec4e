import * as fc from 'fast-check';

const ONE_IN = 200;

/** Mixes in expensive inputs at a low rate. */
export function withRareCases<T>(often: fc.Arbitrary<T>, seldom: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ weight: ONE_IN - 1, arbitrary: often }, { weight: 1, arbitrary: seldom });
}
