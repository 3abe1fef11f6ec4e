/** A complex series whose length is a power of two. */
export interface ComplexArray {
  readonly re: Float64Array;
  readonly im: Float64Array;
}

export function createComplexArray(length: number): ComplexArray {
  return { re: new Float64Array(length), im: new Float64Array(length) };
}

/** In-place radix-2 discrete Fourier transform. */
export function fft({ re, im }: ComplexArray): void {
  const { length } = re;
  for (let index = 1, reversed = 0; index < length; index += 1) {
    let bit = length >> 1;
    for (; (reversed & bit) !== 0; bit >>= 1) reversed ^= bit;
    reversed ^= bit;
    if (index < reversed) {
      swap(re, index, reversed);
      swap(im, index, reversed);
    }
  }
  for (let half = 1; half < length; half *= 2) {
    const stepRe = Math.cos(Math.PI / half);
    const stepIm = -Math.sin(Math.PI / half);
    for (let start = 0; start < length; start += 2 * half) {
      let twiddleRe = 1;
      let twiddleIm = 0;
      for (let even = start; even < start + half; even += 1) {
        const odd = even + half;
        const oddRe = (re[odd] ?? 0) * twiddleRe - (im[odd] ?? 0) * twiddleIm;
        const oddIm = (re[odd] ?? 0) * twiddleIm + (im[odd] ?? 0) * twiddleRe;
        const evenRe = re[even] ?? 0;
        const evenIm = im[even] ?? 0;
        re[even] = evenRe + oddRe;
        im[even] = evenIm + oddIm;
        re[odd] = evenRe - oddRe;
        im[odd] = evenIm - oddIm;
        const nextRe = twiddleRe * stepRe - twiddleIm * stepIm;
        twiddleIm = twiddleRe * stepIm + twiddleIm * stepRe;
        twiddleRe = nextRe;
      }
    }
  }
}

/** In-place inverse transform, without the division by the length. */
export function inverseFft({ re, im }: ComplexArray): void {
  fft({ re: im, im: re });
}

function swap(values: Float64Array, a: number, b: number): void {
  const value = values[a] ?? 0;
  values[a] = values[b] ?? 0;
  values[b] = value;
}
