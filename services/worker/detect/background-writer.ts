/** Runs one write at a time in the background, while the loop's passes continue. */
export class BackgroundWriter {
  #running: Promise<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  get isBusy(): boolean {
    return this.#running !== undefined;
  }

  /** Must not be called while `isBusy`. */
  start(work: Promise<void>): void {
    this.#running = work
      .catch((error: unknown) => {
        this.#failure = { error };
      })
      .then(() => {
        this.#running = undefined;
      });
  }

  /** Rethrows the error of a failed write, so that the next pass fails instead of building on it. */
  throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  /** Waits for the running write, and rejects if a write has failed. */
  async settle(): Promise<void> {
    await this.#running;
    this.throwFailure();
  }
}
