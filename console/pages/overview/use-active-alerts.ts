import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { useResource } from '../../api/use-resource.ts';
import { causesIntervalMs, loadActiveCauses } from '../../live/active-alerts.ts';
import { alertChangeCount, latestAlertMessages } from '../../live/live-alerts.ts';
import { applyAlertMessages } from '../../live/streamed-alerts.ts';

/** If the alert list takes longer than this to reload after a change, it is treated as stale. */
const MAX_WAIT_MS = 1500;
/** A list that is merely slow is completed from the stream without a notice, for this long. */
const NOTICE_AFTER_MS = 5000;
const RETRY_MS = 3000;
/** Stream frames are applied this long after an outage, while the database catches up. */
const CATCH_UP_MS = 60_000;

export interface ActiveAlerts {
  readonly alerts: readonly Alert[] | undefined;
  /** The API's list is out of date, and `alerts` includes what the stream has sent since. */
  readonly isStale: boolean;
  readonly error: unknown;
  readonly reload: () => void;
  readonly onAlertChange: (alert: Alert) => void;
}

/** Active alerts from the API, completed from the stream while the API fails or hangs. */
export function useActiveAlerts(
  devices: readonly MapDevice[] | undefined,
  places: readonly Place[] | undefined,
): ActiveAlerts {
  const changes = alertChangeCount.value;
  const [loadedChanges, setLoadedChanges] = useState(changes);
  const list = useResource(
    'alerts',
    async (signal) => {
      const before = alertChangeCount.peek();
      const loaded = await loadActiveCauses(signal);
      setLoadedChanges(before);
      return loaded;
    },
    causesIntervalMs,
  );
  useEffect(() => {
    if (changes > 0) list.refresh();
  }, [changes]);

  const error = list.error.value;
  const isOverdue = useDelayed(loadedChanges < changes, MAX_WAIT_MS, 0);
  const isBehind = error !== undefined || isOverdue;
  const usesFrames = useDelayed(isBehind, 0, CATCH_UP_MS) || isBehind;
  const isStale = useDelayed(isOverdue, NOTICE_AFTER_MS, 0) || error !== undefined;
  useEffect(() => {
    const timer = error === undefined ? undefined : setTimeout(list.refresh, RETRY_MS);
    return () => clearTimeout(timer);
  }, [error]);
  const listed = list.data.value;
  const alerts = useMemo(() => {
    if (!usesFrames) return listed;
    const nameOf = (id: string): string => devices?.find((device) => device.id === id)?.name ?? id;
    const merged = applyAlertMessages(listed ?? [], latestAlertMessages.values(), nameOf, places);
    return listed === undefined && merged.length === 0 ? undefined : merged;
  }, [usesFrames, listed, devices, places, changes]);
  const onAlertChange = (changed: Alert): void =>
    list.mutate((known) => known.map((alert) => (alert.id === changed.id ? changed : alert)));
  return { alerts, isStale, error, reload: list.reload, onAlertChange };
}

/** Returns `flag` once it has been stable for `onMs` (if true) or `offMs` (if false). */
function useDelayed(flag: boolean, onMs: number, offMs: number): boolean {
  const [delayed, setDelayed] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setDelayed(flag), flag ? onMs : offMs);
    return () => clearTimeout(timer);
  }, [flag]);
  return delayed;
}
