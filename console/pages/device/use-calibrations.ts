import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { isMotionOrPosition } from '../../../core/records/calibration.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { isColdUpperLimit } from '../../../core/records/cold-store.ts';
import { monitorsColdStore } from '../../live/cold-store.ts';

/** The metrics of a device that can be calibrated, their calibrations, and whether its user is likely to need them. */
export function useCalibrations(device: Device | undefined) {
  const { id = '', metrics = [], replaced_at: replacedAt } = device ?? {};
  const params = { id: devicePathParam(id) };
  const probes = metrics.filter((metric) => typeof metric.value === 'number' && !isMotionOrPosition(metric));
  const hasProbes = probes.length > 0;
  const loaded = useResource(hasProbes ? `${id} ${replacedAt}` : undefined, (signal) =>
    callApi(devicesApi.listCalibrations, { params, signal }),
  );
  const limits = useApi(rulesApi.listLimits, { params, enabled: hasProbes && !monitorsColdStore.value });
  const unitOf = (metric: string) => probes.find(({ name }) => name === metric)?.unit;
  const isCold = limits.current()?.items.some(({ metric, band }) => isColdUpperLimit(band?.max, unitOf(metric)));
  const isCalibrated = Boolean(loaded.current()?.items.length);
  return { probes, loaded, isNeeded: monitorsColdStore.value || isCold === true || isCalibrated };
}

export type Calibrations = ReturnType<typeof useCalibrations>;
