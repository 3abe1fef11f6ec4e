import { SignatureVerifyBenchmark } from './ingest/signature-verify-benchmark.ts';

/** CPU time of one P-256 verification on the reference machine, for which the time limits were chosen. */
const REFERENCE_SIGNATURE_US = 82;
const SAMPLE_MS = 1000;

/** Converts a time limit on the reference machine into the number of signatures that it verifies in that time. */
export const referenceSignatures = (ms: number): number => Math.round((ms * 1000) / REFERENCE_SIGNATURE_US);

/**
 * Expresses times in signature verifications of this machine, for thresholds that depend on its speed and have no
 * closer baseline. It uses CPU time, so that waiting for a busy core does not loosen a threshold.
 */
export class Calibration {
  readonly #signatureUs: number;

  constructor(signatureUs: number) {
    this.#signatureUs = signatureUs;
  }

  /** Blocks the event loop for a second. Call it before starting any load. */
  static measure(): Calibration {
    const benchmark = new SignatureVerifyBenchmark();
    benchmark.sample(SAMPLE_MS);
    return new Calibration(benchmark.usEach);
  }

  get fields(): { readonly us_per_signature: number } {
    return { us_per_signature: Number(this.#signatureUs.toFixed(1)) };
  }

  toSignatures(ms: number): number {
    return Math.round((ms * 1000) / this.#signatureUs);
  }

  toMs(signatures: number): number {
    return (signatures * this.#signatureUs) / 1000;
  }
}
