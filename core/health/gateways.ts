import type { DeviceStates, GatewayDeviceState } from './device-states.ts';
import { findStationsLostWithFeed, type GatewayFeeds } from './feeds.ts';
import type { Finding } from './finding.ts';
import { checkMisreadings, type Misreading } from './misreadings.ts';

/** A gateway syncs every 2 s; this allows for a restart of the gateway or the API. */
export const GATEWAY_OFFLINE_AFTER_MS = 30_000;
/** Applies once all its public stations are lost, so that their feed is not blamed for a stopped gateway. */
const OFFLINE_WITH_STATIONS_AFTER_MS = 10_000;
const BLAMED_AFTER_MS = 15_000;
const RELEASE_WITHOUT_UNITS = /^0\.[0-7]\.\d+$/;
const QUEUE_WARNING_SHARE = 0.8;
/** How long a discarded reading stays a finding. */
const DROPPING_FOR_MS = 3_600_000;

/** An enrolled gateway, or a revoked one that enabled devices still depend on. */
export interface GatewayHealth {
  readonly id: string;
  readonly isRevoked: boolean;
  /** Its enabled devices. */
  readonly devices: readonly string[];
  /** Time of its last sync or, without one, of its enrolment. Unix milliseconds. */
  readonly lastSeenMs: number;
  readonly version?: string | undefined;
  /** Undefined without a SeedLink input. */
  readonly feeds?: GatewayFeeds | undefined;
  /** The first broken input that is not a feed. */
  readonly brokenInput:
    | { readonly address: string; readonly error: string | null; readonly isRefused?: boolean }
    | undefined;
  /** Some input still works, so a broken one may affect only some devices. */
  readonly hasWorkingInput?: boolean | undefined;
  /** By device. */
  readonly adopted?: ReadonlyMap<string, GatewayDeviceState>;
  readonly misreadings?: readonly Misreading[] | undefined;
  readonly ingestError: string | null;
  /** From 0 to 1. */
  readonly queueShare: number;
  readonly dropped: { readonly readings: number; readonly lastMs: number } | undefined;
}

export interface GatewayCheck {
  readonly findings: readonly Finding[];
  /** Devices whose silence one of the findings explains. */
  readonly cutOff: ReadonlySet<string>;
}

interface GatewayCheckContext {
  readonly states: DeviceStates;
  readonly nowMs: number;
  /** The devices of a zone-limited viewer, who learns only that a gateway of theirs is offline. */
  readonly visible: ReadonlySet<string> | undefined;
}

export function checkGateways(gateways: readonly GatewayHealth[], context: GatewayCheckContext): GatewayCheck {
  const { visible } = context;
  const findings: Finding[] = [];
  const cutOff = new Set<string>();
  for (const gateway of gateways) {
    const devices = gateway.devices.filter((device) => visible?.has(device) ?? true);
    const outage = findOutage({ ...gateway, devices }, context);
    if (visible !== undefined && (devices.length === 0 || outage?.code !== 'gateway-offline')) continue;
    if (outage !== undefined) for (const device of devicesBehind(outage, { ...gateway, devices })) cutOff.add(device);
    const lost = findStationsLostWithFeed(gateway.feeds, context.states, context.nowMs);
    const isRunning = outage === undefined || outage.code === 'gateway-input-down';
    const feed = isRunning ? checkFeeds(gateway, lost.length, context.nowMs) : undefined;
    if (feed !== undefined) for (const device of lost) cutOff.add(device);
    const queue =
      outage?.code === 'gateway-offline' || gateway.isRevoked ? undefined : checkQueue(gateway, context.nowMs);
    const misread = outage?.code === 'gateway-offline' || gateway.isRevoked ? [] : checkMisreadings(gateway);
    for (const finding of [outage, feed, queue, ...misread, isRunning ? checkVersion(gateway) : undefined]) {
      if (finding !== undefined) findings.push({ ...finding, subject: { type: 'gateway', id: gateway.id } });
    }
  }
  return { findings, cutOff };
}

/** Why a gateway's devices cannot be heard. */
export interface GatewayFault {
  readonly cause: 'gateway' | 'broker';
  readonly devices: readonly string[];
  /** Known only for an offline gateway. */
  readonly sinceMs?: number;
}

/** Blames a gateway sooner than its finding does, so that the first message about its devices can name it. */
export function findGatewayFault(
  gateway: GatewayHealth,
  states: DeviceStates,
  nowMs: number,
): GatewayFault | undefined {
  const { devices, lastSeenMs } = gateway;
  const sinceMs = devices.reduce((last, device) => Math.max(last, states.lastSeenMs(device) ?? 0), lastSeenMs);
  // A gateway whose devices went on after its last sync has only lost the API.
  if (nowMs - lastSeenMs > BLAMED_AFTER_MS && sinceMs - lastSeenMs < BLAMED_AFTER_MS)
    return { cause: 'gateway', devices, sinceMs };
  const finding = findOutage(gateway, { states, nowMs, visible: undefined });
  if (finding?.code === 'gateway-not-delivering') return { cause: 'gateway', devices };
  return finding?.code === 'gateway-input-down'
    ? { cause: 'broker', devices: devicesBehind(finding, gateway) }
    : undefined;
}

/** The devices whose silence an outage explains. */
function devicesBehind({ code }: Finding, { devices, brokenInput, feeds }: GatewayHealth): readonly string[] {
  if (code !== 'gateway-input-down') return devices;
  // A refused subscription may silence only some devices, so it does not explain the others.
  if (brokenInput?.isRefused === true) return [];
  const stations = new Set(feeds?.stations.map(({ device }) => device));
  return devices.filter((device) => !stations.has(device));
}

function checkFeeds({ devices, feeds, lastSeenMs }: GatewayHealth, lost: number, nowMs: number): Finding | undefined {
  if (lastSeenMs < nowMs - GATEWAY_OFFLINE_AFTER_MS || (feeds?.down === undefined && lost === 0)) return undefined;
  const level = devices.length === 0 ? 'warning' : 'problem';
  return { code: 'gateway-input-down', level, facts: { feed: feeds?.down ?? null, stations: lost } };
}

/** Readings bypass the API, so a gateway whose devices still send has only lost the API. */
function isOffline({ devices, lastSeenMs, feeds }: GatewayHealth, states: DeviceStates, nowMs: number): boolean {
  const hasLostStations = findStationsLostWithFeed(feeds, states, nowMs).length > 0;
  const staleBeforeMs = nowMs - (hasLostStations ? OFFLINE_WITH_STATIONS_AFTER_MS : GATEWAY_OFFLINE_AFTER_MS);
  return lastSeenMs < staleBeforeMs && devices.every((device) => (states.lastSeenMs(device) ?? 0) < staleBeforeMs);
}

function findOutage(gateway: GatewayHealth, { states, nowMs }: GatewayCheckContext): Finding | undefined {
  const { devices, lastSeenMs, brokenInput, ingestError } = gateway;
  const level = devices.length === 0 ? 'warning' : 'problem';
  const sensors = devices.length;
  if (gateway.isRevoked) return { code: 'gateway-revoked', level, facts: { names: devices, total: sensors } };
  if (isOffline(gateway, states, nowMs))
    return { code: 'gateway-offline', level, sinceMs: lastSeenMs, facts: { sensors } };
  // The rest of a stale report is no longer known to be true.
  if (lastSeenMs < nowMs - GATEWAY_OFFLINE_AFTER_MS) return undefined;
  if (ingestError !== null) return { code: 'gateway-not-delivering', level, facts: { sensors, error: ingestError } };
  return brokenInput && { code: 'gateway-input-down', level, facts: brokenInput };
}

function checkVersion({ version = '' }: GatewayHealth): Finding | undefined {
  return RELEASE_WITHOUT_UNITS.test(version)
    ? { code: 'gateway-outdated', level: 'info', facts: { version } }
    : undefined;
}

function checkQueue({ dropped, queueShare }: GatewayHealth, nowMs: number): Finding | undefined {
  if (dropped !== undefined && nowMs - dropped.lastMs < DROPPING_FOR_MS)
    return { code: 'gateway-dropping', level: 'problem', facts: { readings: dropped.readings } };
  if (queueShare < QUEUE_WARNING_SHARE) return undefined;
  return {
    code: 'gateway-queue-full',
    level: 'warning',
    facts: { percent: Math.min(100, Math.round(queueShare * 100)) },
  };
}

/**
 * Marks the devices of offline gateways and lost feeds as offline at once: to miss three reports, a public station would
 * take a minute, and a slow sensor hours.
 */
export function withGatewayOutages(
  states: DeviceStates,
  gateways: readonly GatewayHealth[],
  nowMs: number,
): DeviceStates {
  const cutOff = new Set(
    gateways.flatMap((each) =>
      each.isRevoked || isOffline(each, states, nowMs)
        ? each.devices
        : findStationsLostWithFeed(each.feeds, states, nowMs),
    ),
  );
  if (cutOff.size === 0) return states;
  return { ...states, connection: (device) => (cutOff.has(device) ? 'offline' : states.connection(device)) };
}

/** The device states as they would be without the gateways' outages, to tell their symptoms from other faults. */
export function withDevicesOnline(states: DeviceStates, devices: ReadonlySet<string>): DeviceStates {
  return { ...states, connection: (device) => (devices.has(device) ? 'online' : states.connection(device)) };
}
