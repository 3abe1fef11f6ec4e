import { useEffect, useRef } from 'preact/hooks';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { formatValue } from '../../pages/gateways/gateway-status.tsx';
import { findMetric } from '../metric/metric-actions.ts';

interface ValuePanelProps {
  readonly deviceId: string;
  readonly metric: string;
  /** Must unmount the panel. */
  readonly onClose: () => void;
  /** Called after a saved limit or a correction. */
  readonly onChange: () => void;
}

/** A modal side sheet about one value of a device. */
export function ValuePanel({ deviceId, metric, onClose }: ValuePanelProps) {
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => element.current?.showModal(), []);
  const device = useApi(devicesApi.get, { params: { id: devicePathParam(deviceId) }, intervalMs: 5000 }).current();
  const { label = metric, value = null, unit = null } = (device && findMetric(device, metric)) ?? {};
  return (
    <dialog ref={element} class="dialog" aria-label={label} onClose={onClose}>
      <h2>{label}</h2>
      {value !== null && <p>{formatValue(value, unit, metric)}</p>}
    </dialog>
  );
}
