import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { findMetric } from '../metric/metric-actions.ts';
import type { Probe } from './probe.ts';

const REFRESH_INTERVAL_MS = 5000;

/** The value that a panel is about. */
export interface ShownValue {
  readonly device: Device;
  readonly probe: Probe;
  readonly at: string | null;
  readonly isStale: boolean;
  /** The last request for the value failed. */
  readonly isUnreachable: boolean;
  /** The history is loaded again when this changes. */
  readonly revision: number;
  readonly onChanged: () => void;
}

/** Polls a device. `shown` is undefined until it has loaded, and if it has no reading of the metric. */
export function useShownValue(
  deviceId: string | undefined,
  metric: string,
  limit: Limit | null | undefined,
  onChange: () => void,
) {
  const [revision, setRevision] = useState(0);
  const loaded = useApi(devicesApi.get, {
    params: { id: devicePathParam(deviceId ?? '') },
    enabled: deviceId !== undefined,
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const device = loaded.current();
  const latest = device && findMetric(device, metric);
  if (device === undefined || latest === undefined || latest.value === null) return { loaded, shown: undefined };
  const shown: ShownValue = {
    device,
    probe: { ...latest, metric, value: latest.value, limitUnit: limit?.unit },
    at: latest.at,
    isStale: latest.stale,
    isUnreachable: loaded.error.value !== undefined,
    revision,
    onChanged: () => {
      loaded.reload();
      setRevision((count) => count + 1);
      onChange();
    },
  };
  return { loaded, shown };
}
