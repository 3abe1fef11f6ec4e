import { assess, intensityOf } from '../../place-warning/assess.ts';
import { decide, isOngoing, NOT_TOLD, rankOfWarning } from '../../place-warning/decide.ts';
import { holdForSecondAlerts } from '../../place-warning/second-alert.ts';
import { PAGE_EXERCISE_RULE } from '../../residents/audience.ts';
import { MIN_WARNING_INTENSITY } from '../../seismology/intensity.ts';
import { shakingAt } from '../../seismology/shaking.ts';
import type { RequiredNotification } from '../delivery-plan.ts';
import { GENERAL_POLICY } from '../general-policy.ts';
import type { NotificationPolicy, RoutedMachine, RoutedPerson, RoutedRecipient, ZoneOutlines } from '../policy.ts';
import { accessibleZonesOf, recipientLocationZones } from '../routing.ts';
import type { SirenAlert } from '../siren-state.ts';
import type { TrackedAlert } from '../tracked-alert.ts';
import { carriesWarning, earthquakeOfTracked, inZones, selectRecipientZones, warningEndsMs } from './alert-warning.ts';
import { isDrillAlert, isInterruptedDrillAlert, toDrillRoute } from './drill-routing.ts';
import {
  listedPlaceIntensities,
  nextEarthquakeUpdateForIntegration,
  nextEarthquakeWarningForPerson,
  shakingExposureOfZones,
  type ShakingExposure,
} from './earthquake-notifications.ts';
import { holdForEstimate, machineStartDeadlineMs, MAX_EARLY_WARNING_AGE_MS } from './late-warning.ts';
import { planSubscribers } from './plan-subscribers.ts';

/** For earthquakes and their drills. Before the first estimate of shaking, and after the end, the general rules apply. */
export const EARTHQUAKE_POLICY: NotificationPolicy = {
  isUrgent: true,

  adaptRoute(routing, route, alert) {
    if (alert.rule === PAGE_EXERCISE_RULE) return undefined;
    return isDrillAlert(alert) ? toDrillRoute(routing, route) : route;
  },
  nextForPerson,
  nextForMachine,
  completeReminder(recipient, need) {
    const { intensity, placeIntensities } = exposureOf(recipient) ?? {};
    return { ...need, intensity, placeIntensities };
  },
  needsAcknowledgement: (alert) => !isDrillAlert(alert),
  endsSilently: isInterruptedDrillAlert,
  sendsEveryVersion: ({ latest }) => latest.evidence.shaking === undefined,
  // Once the alert has an origin or an estimate of shaking, it is a warning, which is useless after the waves have passed.
  maxDelayMs: ({ latest: { evidence } }) =>
    (evidence.origin ?? evidence.shaking) === undefined ? Infinity : MAX_EARLY_WARNING_AGE_MS,

  // Drills never set `isPublic`, and reach only the subscribers who have opted in.
  concernsSubscribers: (alert) => alert.isPublic === true || isDrillAlert(alert),
  planSubscribers,
  deadlineMs(alert, { intensity = 0 }, home) {
    if (alert.end !== null || intensity < MIN_WARNING_INTENSITY) return undefined;
    const arrivalUs = shakingAt(alert.latest.evidence, home)?.arrivalUs;
    return arrivalUs === undefined ? undefined : arrivalUs / 1000;
  },
  factsOfEnd: (isToldOfAnother) => (isToldOfAnother() ? { hasOtherEarthquake: true } : {}),

  // An end has no intensity, and supersedes every class.
  announcesLess: (later, earlier) =>
    GENERAL_POLICY.announcesLess(later, earlier) || (later.intensity ?? Infinity) < (earlier.intensity ?? 0),
  explainMissedStart: ({ routing, nowMs }, route, alert) =>
    nowMs > machineStartDeadlineMs(routing, route, alert) ? 'the shaking had passed' : undefined,

  // The waves keep travelling after the alert has ended.
  aftermathEndsMs: (alert, outlines) => (carriesWarning(alert) ? warningEndsMs(alert, outlines) : undefined),
  selectSirenZones: ({ latest }, zones) => selectRecipientZones(latest, zones),
  toSirenAlert,
};

function locationOf({ routing, route: { route, reach }, hop }: RoutedRecipient): readonly string[] | null {
  return recipientLocationZones(accessibleZonesOf(routing, hop, reach), route.zones ?? reach);
}

/** The recipient's expected shaking; undefined unless the alert is active and has an estimate. */
function exposureOf(recipient: RoutedRecipient): ShakingExposure | undefined {
  const { latest, end } = recipient.alert;
  const { shaking } = latest.evidence;
  if (shaking === undefined || end !== null) return undefined;
  const zones = locationOf(recipient);
  const exposure = shakingExposureOfZones(shaking, zones);
  if (zones !== null) return exposure;
  return { ...exposure, placeIntensities: listedPlaceIntensities(latest.evidence, recipient.routing.places) };
}

function hasShakingEnded(recipient: RoutedRecipient): boolean {
  const { routing, alert, nowMs } = recipient;
  const outlines = locationOf(recipient)?.map((zone) => routing.zoneOutline?.(zone));
  return nowMs >= warningEndsMs(alert, outlines);
}

/**
 * Detection can end an alert while a zone's warning still runs. A closing message would then order people under cover,
 * and nothing would release them. A channel that needs the end, to stop ringing, gets it at once.
 */
function holdClosing(person: RoutedPerson, need: RequiredNotification | undefined): RequiredNotification | undefined {
  const { routing, alert, hop } = person;
  const isOwnEnd = alert.isPublic === true && alert.latest.actor === 'detection';
  if (need?.reason !== 'resolved' || !isOwnEnd || hop.channel.needsEnd) return need;
  const outlines = selectRecipientZones(alert.latest, locationOf(person)).map((zone) => routing.zoneOutline?.(zone));
  return inZones(outlines) === undefined ? need : { ...need, dueMs: Math.ceil(warningEndsMs(alert, outlines)) };
}

function nextForPerson(person: RoutedPerson): RequiredNotification | undefined {
  const { alert, history, firstVersion } = person;
  const exposure = exposureOf(person);
  if (exposure === undefined) {
    // A severity that has fallen again was an overestimate, and not a peak that the person has missed.
    const peak = alert.end === null ? alert.latest : alert.peak;
    return holdClosing(person, GENERAL_POLICY.nextForPerson({ ...person, alert: { ...alert, peak } }));
  }
  const need = nextEarthquakeWarningForPerson(alert, history, Math.max(firstVersion, alert.levelVersion), exposure);
  // A rise after the shaking would read as a second earthquake. The closing message has the final estimate.
  return exposure.hasPlace && need?.reason === 'worsened' && hasShakingEnded(person) ? undefined : need;
}

function nextForMachine(machine: RoutedMachine): RequiredNotification | undefined {
  const { plan, routing, route, alert, history, nowMs } = machine;
  const exposure = exposureOf(machine);
  if (exposure === undefined) {
    const need = GENERAL_POLICY.nextForMachine(machine);
    return machine.isEndOwed ? need : holdForEstimate(route, alert, need);
  }
  const need = nextEarthquakeUpdateForIntegration(alert, history, exposure);
  const deadlineMs = need?.kind === 'raised' ? machineStartDeadlineMs(routing, route, alert) : Infinity;
  plan.wakeAt(deadlineMs + 1);
  return nowMs > deadlineMs ? undefined : need;
}

function toSirenAlert(
  alert: TrackedAlert,
  outlines: ZoneOutlines,
  nowMs: number,
  active: readonly TrackedAlert[],
): SirenAlert | undefined {
  if (!carriesWarning(alert)) return GENERAL_POLICY.toSirenAlert(alert, outlines, nowMs, active);
  const { status, severity, evidence } = alert.latest;
  const assessHere = (each: TrackedAlert) => assess(earthquakeOfTracked(each), inZones(outlines));
  const unlocated = active.filter((each) => carriesWarning(each) && each.latest.evidence.origin === undefined);
  const exposure = holdForSecondAlerts(assessHere(alert), unlocated.map(assessHere));
  const warning = decide(exposure, NOT_TOLD, 'routed', nowMs);
  if (!isOngoing(warning)) return undefined;
  return {
    id: alert.id,
    status,
    severity,
    isEarthquake: true,
    isDrill: warning.purpose === 'drill',
    magnitude: evidence.shaking?.magnitude,
    intensity: intensityOf(exposure),
    arrivalMs: warning.deadlineMs,
    endsMs: warning.endsMs,
    rank: rankOfWarning(warning),
  };
}
