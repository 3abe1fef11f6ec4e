/**
 * Pairs alerts with the earthquakes of an official catalogue. An alert belongs to an earthquake whose waves were passing
 * its stations when they voted, and can have shaken them as hard as they measured. Its own epicentre need not fit, because
 * that can be hundreds of kilometres off.
 */
import { compareRanks } from '../compare-ranks.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { MAGNITUDE_JUMP } from '../place-warning/history.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import type { Origin } from '../seismology/arrival.ts';
import { MAX_EXCESS, shakingExcess } from './explain-shaking.ts';
import type { RaisedAlert } from './raised-alert.ts';
import { isSmallerShock, longestRuptureS, wasRaisedUnlocated } from './second-alert.ts';

export type { RaisedAlert };

/** Kilometres and seconds of the first P wave, after the iasp91 model. */
const P_CURVE = [
  [0, 0],
  [150, 24],
  [1100, 145],
  [2200, 274],
  [4450, 456],
  [10_000, 781],
  [20_100, 1212],
] as const;
const S_TO_P = 1.75;
/** For the errors of clocks and of the catalogue. */
const MARGIN_S = 5;
/** From a great depth, the P wave takes this share of the curve's time. */
const DEEP_SHARE = 0.8;
/** Surface waves come last. */
export const SLOWEST_KM_S = 3;
/** An alert has grown with a second earthquake within this time. */
const GROWTH_MS = 30_000;
/** The least magnitude that can trigger a station, as a line over the logarithm of the distance. */
const TRIGGER_LIMIT = { perDecade: 2.2, atOneKm: -1.4, minKm: 10 };

const slantKm = (origin: Origin, at: Position): number => Math.hypot(distanceM(origin, at), origin.depth_m) / 1000;

function pWaveS(km: number): number {
  const index = P_CURVE.findIndex(([limit]) => limit > km);
  const [[fromKm, fromS] = [0, 0], [toKm, toS] = [1, 0]] = [P_CURVE[index - 1], P_CURVE[index]];
  return fromS + ((km - fromKm) / (toKm - fromKm)) * (toS - fromS);
}

export const pWaveArrivalMs = (origin: Origin, at: Position): number =>
  origin.time_us / 1000 + pWaveS(slantKm(origin, at)) * 1000;

/** Below this, an earthquake is some ten times too weak to trigger a station: M3 at 100 km, M5.2 at 1,000 km. */
export const minMagnitudeAt = (km: number): number =>
  TRIGGER_LIMIT.perDecade * Math.log10(Math.max(TRIGGER_LIMIT.minKm, km)) + TRIGGER_LIMIT.atOneKm;

/** The inverse of `minMagnitudeAt`. */
export const maxTriggerKm = (magnitude: number): number =>
  Math.max(TRIGGER_LIMIT.minKm, 10 ** ((magnitude - TRIGGER_LIMIT.atOneKm) / TRIGGER_LIMIT.perDecade));

/** Seconds between the votes and a wave, less a second for each magnitude to spare. Infinity unless most votes fit. */
function misfitS({ votes }: RaisedAlert, { origin, magnitude }: ListedEarthquake, ruptureS = 0): number {
  const misfits = votes.map(({ position, ms }) => {
    const afterS = (ms - origin.time_us / 1000) / 1000;
    if (afterS < -MARGIN_S || afterS > 7000) return Infinity;
    const km = slantKm(origin, position);
    const [pS, spare] = [pWaveS(km), magnitude - minMagnitudeAt(km)];
    const lastS = km / SLOWEST_KM_S + Math.max(2 * MARGIN_S, ruptureS);
    if (spare < 0 || afterS < DEEP_SHARE * pS - MARGIN_S || afterS > lastS) return Infinity;
    return Math.min(Math.abs(afterS - pS), Math.abs(afterS - S_TO_P * pS) + 1) - spare;
  });
  return misfits.sort((a, b) => a - b)[misfits.length >> 1] ?? Infinity;
}

/** When the P wave arrived, if the alert was open by then and this earthquake explains its strongest shaking. */
function joinedAtMs(alert: RaisedAlert, event: ListedEarthquake): number | undefined {
  const { raisedMs, publishedMs } = alert.earthquake;
  const arrivalMs = alert.votes[0] && pWaveArrivalMs(event.origin, alert.votes[0].position);
  if (arrivalMs === undefined || arrivalMs < raisedMs || arrivalMs > publishedMs) return undefined;
  return shakingExcess(alert, event, 'highest') <= MAX_EXCESS ? arrivalMs : undefined;
}

/** If a main shock explains the strongest shaking, its foreshock need only explain what raised the alert. */
function explainsShaking(alert: RaisedAlert, event: ListedEarthquake, events: readonly ListedEarthquake[]): boolean {
  if (shakingExcess(alert, event, 'highest') <= MAX_EXCESS) return true;
  const isMainShock = (other: ListedEarthquake): boolean =>
    other.magnitude > event.magnitude && joinedAtMs(alert, other) !== undefined;
  return shakingExcess(alert, event, 'first') <= MAX_EXCESS && events.some(isMainShock);
}

/** Whether this earthquake updated an open alert instead of raising its own, as a main shock can after a foreshock. */
function hasGrownWith(alert: RaisedAlert, event: ListedEarthquake): boolean {
  const { earthquake } = alert;
  const { magnitude } = event;
  const arrivalMs = joinedAtMs(alert, event);
  if (arrivalMs === undefined) return false;
  const highestBy = (ms: number): number =>
    Math.max(
      0,
      ...(earthquake.warning_history?.origins ?? []).map((each) => (each.at_us < ms * 1000 && each.magnitude) || 0),
    );
  const [before, after] = [highestBy(arrivalMs), highestBy(arrivalMs + GROWTH_MS)];
  return after >= before + MAGNITUDE_JUMP && Math.abs(magnitude - after) < Math.abs(magnitude - before);
}

/** Each alert with each earthquake that can have raised it, until the end of its rupture. The best come first. */
function rankPairs<Alert extends RaisedAlert>(alerts: readonly Alert[], events: readonly ListedEarthquake[]) {
  const pairs = events.flatMap((event) => {
    const ruptureS = longestRuptureS(event.magnitude);
    const fitting = alerts.filter(
      (alert) => misfitS(alert, event, ruptureS) < Infinity && explainsShaking(alert, event, events),
    );
    const firstMs = Math.min(...fitting.map(({ earthquake }) => earthquake.raisedMs));
    return fitting.map((alert) => {
      // Renewed shaking can fit a wave by chance, and must not displace the alert that gave the warning.
      const isRenewal = alert.earthquake.raisedMs > firstMs && wasRaisedUnlocated(alert);
      const rank = [Number(alert.isPast !== true), Number(!isRenewal), -misfitS(alert, event, ruptureS)];
      return { alert, event, rank };
    });
  });
  return pairs.sort((a, b) => compareRanks(a.rank, b.rank));
}

/**
 * Gives each earthquake at most one alert. `duplicates` are its other alerts, such as one for its S wave or for a later
 * part of its rupture. `shaken` has every alert whose stations a listed earthquake was shaking, even if it is neither.
 */
export function matchAlerts<Alert extends RaisedAlert>(alerts: readonly Alert[], events: readonly ListedEarthquake[]) {
  const pairs = rankPairs(alerts, events);
  const [alertOf, eventOf] = [new Map<ListedEarthquake, Alert>(), new Map<Alert, ListedEarthquake>()];
  const pair = (alert: Alert, event: ListedEarthquake): void => {
    alertOf.set(event, alert);
    eventOf.set(alert, event);
  };
  for (const { alert, event } of pairs)
    if (!alertOf.has(event) && !eventOf.has(alert) && misfitS(alert, event) < Infinity) pair(alert, event);
  for (const alert of alerts)
    for (const event of events) {
      const isStronger = event.magnitude > (eventOf.get(alert)?.magnitude ?? 0);
      if (isStronger && !alertOf.has(event) && hasGrownWith(alert, event)) pair(alert, event);
    }
  const duplicates = new Map<Alert, ListedEarthquake>();
  for (const { alert, event } of pairs.toReversed())
    if (!eventOf.has(alert) && alertOf.has(event) && !isSmallerShock(alert, event)) duplicates.set(alert, event);
  return { alertOf, eventOf, duplicates, shaken: new Set(pairs.map(({ alert }) => alert)) };
}
