import type { LocalWarning, ResidentLanguage } from '../../core/residents/wording.ts';

/** A web push to a resident. The service worker words it again when it arrives, because it may be late. */
export interface ResidentPushPayload {
  /** Shared by all pushes about one earthquake. */
  readonly tag: string;
  /** The text at the time of sending. */
  readonly title: string;
  readonly body: string;
  /** Path of the page to open. */
  readonly url: string;
  readonly language: ResidentLanguage;
  /** Server time in Unix milliseconds. */
  readonly sentMs: number;
  readonly warning: LocalWarning;
  /** What the town asks people to do afterwards. Only in the closing of a real earthquake. */
  readonly instructions?: string | undefined;
  /** The `url` of each second alert that this closing also ends. */
  readonly closes?: readonly string[] | undefined;
}
