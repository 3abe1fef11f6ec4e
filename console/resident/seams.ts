import type { ReadonlySignal } from '@preact/signals';
import type { LocalEarthquake } from '../../core/place-warning/briefing.ts';
import type { Preferences, Told } from '../../core/place-warning/decide.ts';
import type { ResidentLanguage } from '../../core/residents/wording.ts';

export interface ResidentPlace {
  /** Undefined for a position far from any known town. */
  readonly name: string | undefined;
  readonly lat: number;
  readonly lon: number;
}

export interface ResidentChoices {
  readonly place: ReadonlySignal<ResidentPlace | undefined>;
  readonly language: ReadonlySignal<ResidentLanguage>;
  readonly preferences: ReadonlySignal<Preferences>;
}

/** Made by `openLiveFeed` in live/feed.ts. */
export interface LiveFeed {
  /** What the place is told about each known earthquake. */
  readonly earthquakes: ReadonlySignal<readonly LocalEarthquake[]>;
  setTold(id: string, told: Told): void;
  /** The server's clock in Unix milliseconds. */
  nowMs(): number;
  /** Shows and sounds a short warning that is marked as a test. Call it from a tap. */
  startTest(): void;
  endTest(): void;
}

/** Made by `createAlarm` in live/alarm.ts. */
export interface Alarm {
  /** `needs-tap`: alarm mode was on before the page loaded, but the browser allows no sound until a tap. */
  readonly state: ReadonlySignal<'off' | 'on' | 'needs-tap'>;
  readonly keepsScreenOn: ReadonlySignal<boolean>;
  readonly isSounding: ReadonlySignal<boolean>;
  /** Call it from a tap. */
  enable(): Promise<void>;
  disable(): void;
  /** Silences the current warnings or complaint, but neither a rise to V or more nor the next earthquake. */
  silence(): void;
}

/** Made by `createPush(choices)` in live/push.ts. The subscription follows the choices. */
export interface Push {
  /** `needs-install`: iOS offers push only to a page on the home screen. */
  readonly state: ReadonlySignal<'unsupported' | 'insecure' | 'needs-install' | 'denied' | 'off' | 'working' | 'on'>;
  /** Why the last action failed. */
  readonly failure: ReadonlySignal<'offline' | 'too-many' | 'full' | 'unknown-service' | 'failed' | undefined>;
  /** Call it from a tap. */
  subscribe(): Promise<void>;
  unsubscribe(): Promise<void>;
  sendTest(): Promise<void>;
}
