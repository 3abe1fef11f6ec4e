import type { Delivery } from './delivery.ts';

/** The latest version counted against the storm limit, and when its summary is due (null: sent immediately). */
interface StormDecision {
  readonly version: number;
  readonly untilMs: number | null;
}

/** Notification state of one alert on one route. */
export interface RouteNotificationState {
  /** The first version that the route matched. */
  readonly version: number;
  /** When the route first matched, in Unix milliseconds. Escalation delays count from here. */
  readonly sinceMs: number;
  /** The route's zones at that time. They still restrict the end notification if the route is removed. */
  readonly reach: readonly string[] | null;
  readonly grouping?: StormDecision | undefined;
  /** The same for the messages that the alert carries for its group. */
  readonly groupStart?: StormDecision | undefined;
  readonly groupEnd?: StormDecision | undefined;
}

export interface AlertNotificationState {
  /** The highest version of the alert that has been matched against the routes. */
  readonly evaluated: number;
  /** Progress by route id. */
  readonly routes: Readonly<Record<string, RouteNotificationState>>;
  /** True once the alert has ended and no delivery is waiting; nothing more is planned for it. */
  readonly isClosed?: boolean | undefined;
}

/** Sent and planned deliveries for the alerts of one rule and subject. */
export interface NotificationLog {
  readonly deliveries: readonly Delivery[];
  /** Progress by alert id. */
  readonly progress: Readonly<Record<string, AlertNotificationState>>;
}
