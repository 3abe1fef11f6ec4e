import { signal } from '@preact/signals';
import type { Release } from './release.ts';

/** Each pause is between half and one and a half times this, so that pages neither ask nor reload together. */
const PAUSE_MS = { usual: 240_000, confirming: 20_000 };
/** During an upgrade, old and new processes answer in turn. */
const CONFIRMATIONS = 4;
/** A reload can bring the old page again, so each one doubles the wait for the next. */
const BACKOFF_MS = { first: 900_000, max: 86_400_000 };

export interface OpenPage {
  readonly running: Release;
  /** How many reloads in a row have led to this page. */
  readonly reloads: number;
  /** Monotonic time since the page was loaded. */
  uptimeMs(): number;
  /** From 0 to 1. */
  chance(): number;
  /** Empty if the server gives no page. */
  loadServed(): Promise<Release>;
  /** Whether every file is now in the browser's cache. */
  preload(release: Release): Promise<boolean>;
  /** An earthquake is recent, or the connection is down. */
  isBusy(): boolean;
  /** Somebody has just typed or tapped. */
  isInUse(): boolean;
  /** Whether the alarm and the resident's choices would be the same after a reload. */
  survivesReload(): boolean;
  reload(reloads: number): void;
}

const isSame = (a: Release, b: Release): boolean => a.join() === b.join();

/** Reloads the page once the server steadily serves another release, whether newer or older. */
export class ReleaseFollower {
  /** Another release is ready, but the page would not survive a reload unattended. */
  readonly needsTap = signal(false);
  readonly #page: OpenPage;
  readonly #backoffMs: number;
  #candidate: Release = [];
  #sightings = 0;
  #dueMs: number;

  constructor(page: OpenPage) {
    this.#page = page;
    const backoffMs = page.reloads === 0 ? 0 : BACKOFF_MS.first * 2 ** (page.reloads - 1);
    this.#backoffMs = Math.min(backoffMs, BACKOFF_MS.max);
    this.#dueMs = this.#backoffMs + this.#spread(PAUSE_MS.usual);
  }

  /** Call it when the server may have restarted. */
  checkSoon(): void {
    const soonMs = Math.max(this.#backoffMs, this.#page.uptimeMs()) + this.#spread(PAUSE_MS.confirming);
    const isChecking = this.#dueMs === Infinity;
    if (!isChecking) this.#dueMs = Math.min(this.#dueMs, soonMs);
  }

  /** Call it every few seconds. */
  async step(): Promise<void> {
    if (this.#page.uptimeMs() < this.#dueMs) return;
    this.#dueMs = Infinity;
    if (this.#page.isBusy()) this.#sightings = 0;
    else await this.#check();
    const isConfirming = this.#sightings > 0 && this.#sightings < CONFIRMATIONS;
    this.#dueMs = this.#page.uptimeMs() + this.#spread(isConfirming ? PAUSE_MS.confirming : PAUSE_MS.usual);
  }

  /** The resident's tap. */
  async accept(): Promise<void> {
    this.needsTap.value = false;
    if (await this.#isReady()) this.#page.reload(0);
  }

  async #check(): Promise<void> {
    const page = this.#page;
    const served = await page.loadServed();
    if (!isSame(served, this.#candidate)) this.#sightings = 0;
    this.#candidate = served;
    if (served.length > 0 && !isSame(served, page.running)) this.#sightings += 1;
    const isReady = this.#sightings >= CONFIRMATIONS && (await this.#isReady());
    const survives = page.survivesReload();
    this.needsTap.value = isReady && !survives;
    if (!isReady || !survives || page.isInUse()) return;
    const hasSettled = page.uptimeMs() > 2 * BACKOFF_MS.max;
    page.reload(hasSettled ? 1 : page.reloads + 1);
  }

  /** Downloads take time, in which the server can fail or a warning begin. */
  async #isReady(): Promise<boolean> {
    const page = this.#page;
    const release = this.#candidate;
    return (await page.preload(release)) && isSame(await page.loadServed(), release) && !page.isBusy();
  }

  #spread(pauseMs: number): number {
    return pauseMs * (0.5 + this.#page.chance());
  }
}
