const IDLE_TIMEOUT_MS = 1000;

/** Resolves when the browser is idle, or after a second at the latest. Safari has no `requestIdleCallback`. */
export async function untilIdle(): Promise<void> {
  await new Promise<void>((resolve) => {
    if ('requestIdleCallback' in globalThis) requestIdleCallback(() => resolve(), { timeout: IDLE_TIMEOUT_MS });
    else setTimeout(resolve, 0);
  });
}
