import type { StationEvidence } from '../../../contracts/api/alerts.ts';
import { estimateOfflineStationDelay, type OfflineStationDelay } from '../../../core/detection/quorum/offline-delay.ts';
import {
  explainNoTrigger,
  type NoTriggerExplanation,
  type QuorumOutcome,
} from '../../../core/detection/quorum/no-trigger.ts';
import type { FalseTriggerTimesByDevice } from '../../../core/detection/quorum/quarantine.ts';
import type { NearbyDevice } from './nearby-devices.ts';
import type { QuorumAlertEvent } from './quorum-event.ts';
import type { EvidenceReader, TimeSpanMs } from './evidence-reader.ts';

/** Margin before the first and after the last trigger, in which a station's readings show that it was online. */
const TRIGGER_MARGIN_MS = 5000;
/** Readings older than this on arrival cannot cause a trigger. */
const MAX_TRIGGER_AGE_S = 60;

export interface MissingTriggerAnalysis {
  /** Why each station did not trigger, by device id. Triggered stations have no entry. */
  readonly noVotes: ReadonlyMap<string, NonNullable<StationEvidence['no_vote']>>;
  readonly delay: OfflineStationDelay | undefined;
}

/** Determines why nearby stations did not trigger, and how much offline stations delayed the alert. */
export async function explainMissingTriggers(
  reader: EvidenceReader,
  event: QuorumAlertEvent,
  {
    devices,
    metrics,
    raisedMs,
    falseTriggers,
  }: {
    readonly devices: readonly NearbyDevice[];
    readonly metrics: readonly string[];
    readonly raisedMs: number;
    readonly falseTriggers: FalseTriggerTimesByDevice;
  },
): Promise<MissingTriggerAnalysis> {
  const onsets = new Map(event.votes.map(({ device, ms }) => [device, ms]));
  const voters = devices.filter(({ device }) => onsets.has(device));
  const voted: QuorumOutcome = {
    raisedUs: raisedMs * 1000,
    sites: new Set(voters.flatMap(({ site }) => site ?? [])),
    owners: new Set(voters.flatMap(({ owner }) => owner ?? [])),
    falseTriggers,
  };
  const span = spanOfVotes(event);
  const reasons = new Map<NearbyDevice, NoTriggerExplanation>();
  for (const device of devices.filter((each) => !onsets.has(each.device))) {
    const presence = await reader.readPresence(device.device, metrics, span, MAX_TRIGGER_AGE_S);
    const wasSeenSince = device.heard_ms !== null && device.heard_ms >= span.fromMs;
    const lastMs =
      presence.readings > 0 || device.disabled
        ? undefined
        : wasSeenSince
          ? await reader.readLastMs(device.device, metrics, span.fromMs)
          : (device.heard_ms ?? undefined);
    const bystander = {
      device: device.device,
      site: device.site,
      owner: device.owner,
      position: device,
      ...presence,
      distanceM: device.distance_m,
      isDisabled: device.disabled || device.in_maintenance,
      heardUs: lastMs === undefined ? undefined : lastMs * 1000,
      behindMs: wasSeenSince ? (device.behind_ms ?? undefined) : undefined,
    };
    reasons.set(device, explainNoTrigger(event.rule, bystander, voted));
  }
  const offline = [...reasons].filter(
    ([device, { reason }]) => reason === 'silent' && device.distance_m <= event.rule.within_m,
  );
  return {
    noVotes: new Map(
      [...reasons].map(([{ device, in_maintenance: maintenance }, reason]) => [
        device,
        { ...describe(reason), ...(maintenance && { maintenance }) },
      ]),
    ),
    delay: offlineDelayOf(
      event,
      voters.map((voter) => ({ ...voter, position: voter, onsetUs: (onsets.get(voter.device) ?? 0) * 1000 })),
      offline.map(([device]) => ({ ...device, position: device })),
    ),
  };
}

function spanOfVotes({ votes, origin, span }: QuorumAlertEvent): TimeSpanMs {
  const beganMs = origin === undefined ? (votes[0]?.ms ?? span.fromMs) - TRIGGER_MARGIN_MS : origin.time_us / 1000;
  return { fromMs: beganMs, toMs: Math.min(span.toMs, (votes.at(-1)?.ms ?? beganMs) + TRIGGER_MARGIN_MS) };
}

function offlineDelayOf(
  { rule, origin }: QuorumAlertEvent,
  votes: Parameters<typeof estimateOfflineStationDelay>[0]['votes'],
  offline: Parameters<typeof estimateOfflineStationDelay>[1],
): OfflineStationDelay | undefined {
  if (origin === undefined || rule.wave === undefined) return undefined;
  const began = { position: origin, depthM: origin.depth_m, timeUs: origin.time_us };
  return estimateOfflineStationDelay({ needed: rule.k, wave: rule.wave, origin: began, votes }, offline);
}

function describe({ reason, sinceUs, behindMs }: NoTriggerExplanation): NonNullable<StationEvidence['no_vote']> {
  return {
    reason,
    since: sinceUs === undefined ? null : new Date(sinceUs / 1000).toISOString(),
    behind_ms: behindMs ?? null,
  };
}
