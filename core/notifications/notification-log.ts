import type { Delivery } from './delivery.ts';

/** How far one route has come with one alert. */
export interface RouteProgress {
  /** The first version that the route matched. */
  readonly version: number;
  /** When it did; escalation counts from here. Unix milliseconds. */
  readonly sinceMs: number;
  /** The route's zones at that time, which still limit the alert's end if the route is removed. */
  readonly reach: readonly string[] | null;
  /** The newest message to people that the storm limit has counted, and until when it waits for a summary. */
  readonly grouping?: { readonly version: number; readonly untilMs: number | null } | undefined;
}

export interface AlertProgress {
  /** The highest version of the alert that has been matched against the routes. */
  readonly evaluated: number;
  /** By route id. */
  readonly routes: Readonly<Record<string, RouteProgress>>;
  /** The alert has ended and nothing waits, so nothing more is planned for it. */
  readonly isClosed?: boolean | undefined;
}

/** What has been sent, and is planned, for the alerts of one rule and subject. */
export interface NotificationLog {
  readonly deliveries: readonly Delivery[];
  /** By alert id. */
  readonly progress: Readonly<Record<string, AlertProgress>>;
}
