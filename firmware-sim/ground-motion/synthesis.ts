import { uniformAt } from '../random.ts';
import { createComplexArray, fft, inverseFft, type ComplexArray } from './fft.ts';

/** One seismic phase at one site, as the stochastic method describes it. */
export interface SeismicPhaseModel {
  /** Corner frequency of the omega-squared source spectrum. */
  readonly cornerHz: number;
  /** Natural logarithm of the Fourier amplitude of acceleration (m/s), without the source's omega-squared shape. */
  logAmplitudeAt(hertz: number): number;
  /** Relative amplitude, by seconds since the arrival. */
  envelopeAt(elapsedS: number): number;
  readonly lengthS: number;
}

/** Acceleration in m/s2 along x, y and z, from the arrival on. */
export type Waveform = readonly [Float32Array, Float32Array, Float32Array];

/** The sensor's anti-alias filter is a four-pole Butterworth at this share of the sample rate. */
const BANDWIDTH = 0.4;
/** The envelope is faded out before the end, so that the filters' response does not wrap around to the onset. */
const FADE = { from: 0.7, to: 0.9 };

/** Windowed white noise through a causal filter with the model's spectrum; each axis has its own noise. */
export function synthesiseWaveform(model: SeismicPhaseModel, sampleS: number, seed: number): Waveform {
  const length = 2 ** Math.ceil(Math.log2(model.lengthS / sampleS));
  // The filter is real, so x and y share one transform as its real and imaginary parts.
  const horizontal = createComplexArray(length);
  const vertical = createComplexArray(length);
  let energy = 0;
  for (let index = 0; index < FADE.to * length; index += 1) {
    const fade = Math.min(1, (FADE.to - index / length) / (FADE.to - FADE.from));
    const weight = fade * model.envelopeAt(index * sampleS);
    energy += weight * weight;
    horizontal.re[index] = weight * whiteNoiseAt(seed, 3 * index);
    horizontal.im[index] = weight * whiteNoiseAt(seed, 3 * index + 1);
    vertical.re[index] = weight * whiteNoiseAt(seed, 3 * index + 2);
  }
  const response = responseOf(model, length, sampleS, 1 / (Math.sqrt(energy) * length * sampleS));
  for (const series of [horizontal, vertical]) {
    fft(series);
    for (let bin = 0; bin < length; bin += 1) multiply(series, bin, response.re[bin] ?? 0, response.im[bin] ?? 0);
    inverseFft(series);
  }
  return [new Float32Array(horizontal.re), new Float32Array(horizontal.im), new Float32Array(vertical.re)];
}

/** Mean 0, variance 1. */
function whiteNoiseAt(seed: number, index: number): number {
  return Math.sqrt(12) * (uniformAt(seed, index) - 0.5);
}

/** Minimum-phase frequency response (by the folded cepstrum), so that nothing precedes the arrival. */
function responseOf(model: SeismicPhaseModel, length: number, sampleS: number, scale: number): ComplexArray {
  const response = createComplexArray(length);
  const { re, im } = response;
  const half = length / 2;
  for (let bin = 0; bin <= half; bin += 1) {
    const antiAlias = -0.5 * Math.log(1 + (bin / length / BANDWIDTH) ** 8);
    re[bin] = model.logAmplitudeAt(bin / (length * sampleS)) + antiAlias;
    re[(length - bin) % length] = re[bin] ?? 0;
  }
  inverseFft(response);
  for (let index = 0; index < length; index += 1) {
    const fold = index > half ? 0 : index % half === 0 ? 1 : 2;
    re[index] = ((re[index] ?? 0) * fold) / length;
  }
  im.fill(0);
  fft(response);
  // The source is two one-pole high-pass filters, discretised by the bilinear transform.
  const corner = Math.PI * model.cornerHz * sampleS;
  for (let bin = 0; bin < length; bin += 1) {
    const ratio = Math.tan((Math.PI * bin) / length) / corner;
    const gain = (scale * Math.exp(re[bin] ?? 0) * ratio * ratio) / (1 + ratio * ratio);
    const phase = (im[bin] ?? 0) + Math.PI - 2 * Math.atan(ratio);
    re[bin] = gain * Math.cos(phase);
    im[bin] = gain * Math.sin(phase);
  }
  return response;
}

function multiply({ re, im }: ComplexArray, bin: number, byRe: number, byIm: number): void {
  const real = re[bin] ?? 0;
  const imaginary = im[bin] ?? 0;
  re[bin] = real * byRe - imaginary * byIm;
  im[bin] = real * byIm + imaginary * byRe;
}
