/**
 * A device that keeps triggering on its own is faulty or malicious. While it has more than `triggers` false triggers
 * within `within_s`, it cannot vote and does not count as an untriggered station.
 */
export interface QuarantinePolicy {
  readonly triggers: number;
  readonly within_s: number;
}

/** Times of the triggers that led to no alert, by device. Unix microseconds, oldest first. */
export type FalseTriggerTimesByDevice = Readonly<Record<string, readonly number[]>>;

export function isQuarantined(
  rule: QuarantinePolicy,
  known: FalseTriggerTimesByDevice,
  device: string,
  nowUs: number,
): boolean {
  const times = Object.hasOwn(known, device) ? known[device] : undefined;
  return times !== undefined && times.filter((timeUs) => isRecent(rule, timeUs, nowUs)).length > rule.triggers;
}

export function withFalseTrigger(
  rule: QuarantinePolicy,
  known: FalseTriggerTimesByDevice,
  device: string,
  nowUs: number,
): FalseTriggerTimesByDevice {
  const times = Object.hasOwn(known, device) ? (known[device] ?? []) : [];
  return { ...known, [device]: [...times, nowUs].slice(-(rule.triggers + 1)) };
}

/** Removes the newest false trigger of each device, because it became part of an alert. */
export function withoutNewestFalseTrigger(
  known: FalseTriggerTimesByDevice,
  devices: ReadonlySet<string>,
): FalseTriggerTimesByDevice {
  if (![...devices].some((device) => Object.hasOwn(known, device))) return known;
  const entries = Object.entries(known).map(
    ([device, times]) => [device, devices.has(device) ? times.slice(0, -1) : times] as const,
  );
  return Object.fromEntries(entries.filter(([, times]) => times.length > 0));
}

export function expireFalseTriggers(
  rule: QuarantinePolicy,
  known: FalseTriggerTimesByDevice,
  nowUs: number,
): FalseTriggerTimesByDevice {
  const entries = Object.entries(known);
  const recent = entries.filter(([, times]) => times.some((timeUs) => isRecent(rule, timeUs, nowUs)));
  return recent.length === entries.length ? known : Object.fromEntries(recent);
}

function isRecent({ within_s: withinS }: QuarantinePolicy, timeUs: number, nowUs: number): boolean {
  // Times in the future were recorded before the server's clock was set back.
  return timeUs <= nowUs && nowUs - timeUs <= withinS * 1e6;
}
