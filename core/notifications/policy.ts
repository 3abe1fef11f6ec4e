import type { Position } from '../geo/position.ts';
import type { ZoneOutline } from '../geo/zone-outline.ts';
import type { DeliveryPlan, RequiredNotification } from './delivery-plan.ts';
import type { Delivery } from './delivery.ts';
import type { ChannelRecipient, RouteEntry, RoutingConfig } from './routing.ts';
import type { SirenAlert } from './siren-state.ts';
import type { TrackedAlert } from './tracked-alert.ts';

export interface PlanningContext {
  readonly plan: DeliveryPlan;
  readonly routing: RoutingConfig;
  /** Unix milliseconds. */
  readonly nowMs: number;
}

/** One destination of one route, for one alert. */
export interface RoutedRecipient extends PlanningContext {
  readonly alert: TrackedAlert;
  readonly route: RouteEntry;
  readonly hop: ChannelRecipient;
  readonly history: readonly Delivery[];
}

export interface RoutedPerson extends RoutedRecipient {
  /** The first version that the route matched. */
  readonly firstVersion: number;
  readonly wantsAllClear: boolean;
  /** The person was notified of an alert that this one has taken over. */
  readonly knowsPredecessor: boolean;
}

export interface RoutedMachine extends RoutedRecipient {
  /** The earliest version to send. */
  readonly firstVersion: number;
  /** The alert has ended, and the machine may still show it as active. */
  readonly isEndOwed: boolean;
}

/** Undefined for a zone whose shape is unknown. */
export type ZoneOutlines = readonly (ZoneOutline | undefined)[];

/**
 * What is due for one family of alerts. Mutes, schedules, escalation, fallbacks and retries are the same for all, and
 * are applied around it. `policyOf` chooses one. Times are Unix milliseconds.
 */
export interface NotificationPolicy {
  /** Its messages go first, fall back sooner, and wait for neither the storm limit nor a backlog. */
  readonly isUrgent: boolean;

  /** The route as it applies to the alert; undefined if it does not. */
  adaptRoute(routing: RoutingConfig, route: RouteEntry, alert: TrackedAlert): RouteEntry | undefined;
  nextForPerson(person: RoutedPerson): RequiredNotification | undefined;
  nextForMachine(machine: RoutedMachine): RequiredNotification | undefined;
  /** Adds what the policy records with an escalation or reminder. */
  completeReminder(recipient: RoutedRecipient, need: RequiredNotification): RequiredNotification;
  /** Without that, nobody is reminded and nothing escalates. */
  needsAcknowledgement(alert: TrackedAlert): boolean;
  /** Whether the alert's end is sent only to machines that may still show it. */
  endsSilently(alert: TrackedAlert): boolean;
  /** Whether a machine that keeps up gets every version, or only the latest. */
  sendsEveryVersion(alert: TrackedAlert): boolean;
  /** A message about the active alert is dropped once it is this late. */
  maxDelayMs(alert: TrackedAlert): number;

  /** Whether public subscribers, who have no route, can be told of the alert. */
  concernsSubscribers(alert: TrackedAlert): boolean;
  planSubscribers(context: PlanningContext, alert: TrackedAlert): void;
  /** When a message to a subscriber who lives at `home` stops being useful. */
  deadlineMs(alert: TrackedAlert, delivery: Delivery, home: Position): number | undefined;
  /**
   * Returns the extra facts for the alert's closing message.
   *
   * @param isToldOfAnother whether the recipient was notified of another public alert whose warning is still in force
   */
  factsOfEnd(isToldOfAnother: () => boolean): object;

  /** Whether a later delivery announces less than an earlier one, which must then stay in the log. */
  announcesLess(later: Delivery, earlier: Delivery): boolean;
  /** Why the route no longer starts a machine for the active alert; undefined if it does. */
  explainMissedStart(context: PlanningContext, route: RouteEntry, alert: TrackedAlert): string | undefined;

  /**
   * Returns when the alert's warning expires within `outlines`, or anywhere if they are omitted. That can be after the
   * alert has ended. Undefined if the alert carries no warning.
   */
  aftermathEndsMs(alert: TrackedAlert, outlines?: ZoneOutlines): number | undefined;
  /** Those of a siren's zones whose outlines `toSirenAlert` needs. */
  selectSirenZones(alert: TrackedAlert, zones: readonly string[] | null): readonly string[];
  /**
   * Undefined once the alert no longer sounds there.
   *
   * @param active all active alerts, including those that no route has sent to the siren
   */
  toSirenAlert(
    alert: TrackedAlert,
    outlines: ZoneOutlines,
    nowMs: number,
    active: readonly TrackedAlert[],
  ): SirenAlert | undefined;
}
