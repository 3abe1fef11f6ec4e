import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { devicePathParam, devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { dismissPlainToast, Toasts } from '../../app/toast.tsx';
import { valueTexts } from '../../i18n/value.ts';
import { activeAlerts } from '../../live/active-alerts.ts';
import { AsyncContent } from '../async-content.tsx';
import { Icon } from '../icon.tsx';
import { findMetric, mayChangeMetrics, titleOf } from '../metric/metric-actions.ts';
import { MetricCorrections } from '../metric/metric-corrections.tsx';
import { MuteNote } from '../mute.tsx';
import { LimitEditor } from './limit-editor.tsx';
import { LimitSummary } from './limit-summary.tsx';
import { canHaveLimits } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import './value.css';

const VALUE_REFRESH_MS = 5000;
const ALERTING_REFRESH_MS = 30_000;

interface ValuePanelProps {
  readonly deviceId: string;
  readonly metric: string;
  /** Must unmount the panel. */
  readonly onClose: () => void;
  /** Called after a saved limit, a correction or a change of unit. */
  readonly onChange: () => void;
}

/** A modal side sheet about one value of a device: its history, its limit and its corrections. */
export function ValuePanel({ deviceId, metric, onClose, onChange }: ValuePanelProps) {
  const t = valueTexts.value;
  const titleId = useId();
  const element = useRef<HTMLDialogElement>(null);
  const [revision, setRevision] = useState(0);
  const params = { id: devicePathParam(deviceId) };
  const loaded = useApi(devicesApi.get, { params, intervalMs: VALUE_REFRESH_MS });
  const alerting = useApi(limitsApi.describeAlerting, {
    params: { ...params, metric },
    intervalMs: ALERTING_REFRESH_MS,
  });
  const device = loaded.current();
  const limit = alerting.current()?.limit;
  const latest = device && findMetric(device, metric);
  const close = (): void => element.current?.close();
  useEffect(() => element.current?.showModal(), []);
  useLayoutEffect(dismissPlainToast, []);
  // Merging or deleting the metric leaves nothing to show.
  const isGone = device !== undefined && (latest?.value ?? null) === null;
  useEffect(() => {
    if (isGone) close();
  }, [isGone]);
  useNewEarthquake(close);
  const onChanged = (): void => {
    loaded.reload();
    alerting.reload();
    setRevision((count) => count + 1);
    onChange();
  };
  const showValue = (found: Device) => {
    if (latest === undefined || latest.value === null) return null;
    const shown: ShownValue = {
      device: found,
      probe: { ...latest, metric, value: latest.value, limitUnit: limit?.unit },
      at: latest.at,
      isStale: latest.stale,
      isUnreachable: loaded.error.value !== undefined,
      revision,
      onChanged,
    };
    const corrections = <MetricCorrections device={found} {...{ metric, onChanged }} />;
    const isEditable = mayChangeMetrics(found) && canHaveLimits(shown.probe);
    return (
      <AsyncContent from={alerting}>
        {(watching) =>
          isEditable ? (
            <LimitEditor key={latest.counter} {...{ shown, corrections, close }} alerting={watching} />
          ) : (
            <LimitSummary {...{ shown, corrections }} alerting={watching} />
          )
        }
      </AsyncContent>
    );
  };
  return (
    <dialog ref={element} class="value-panel" aria-labelledby={titleId} closedby="any" onClose={onClose}>
      <div class="value-head">
        <h2 id={titleId}>{titleOf(metric, latest?.label)}</h2>
        {device && <DeviceName device={device} />}
        <button type="button" class="btn bare square" aria-label={t.close} onClick={close}>
          <Icon name="cross" />
        </button>
      </div>
      {limit && <MuteNote rule={limit.rule} device={deviceId} until={limit.muted_until} />}
      {alerting.current()?.other_rules.map(({ id, muted_until: until }) => (
        <MuteNote key={id} rule={id} device={deviceId} until={until} />
      ))}
      <AsyncContent from={loaded}>{showValue}</AsyncContent>
      {/* The page's own toast is inert behind a modal dialog, and corrections offer Undo there. */}
      <Toasts />
    </dialog>
  );
}

/** The sheet would cover the warning. */
function useNewEarthquake(onRaised: () => void): void {
  const ids = activeAlerts.value
    .filter((alert) => alert.status === 'Actual' && isEarthquakeAlert(alert))
    .map(({ id }) => id);
  const [known] = useState(ids);
  const hasNew = ids.some((id) => !known.includes(id));
  useEffect(() => {
    if (hasNew) onRaised();
  }, [hasNew]);
}

function DeviceName({ device }: { readonly device: Device }) {
  const path = `/devices/${devicePathSegment(device.id)}`;
  const name = [device.name ?? device.id, device.site].filter(Boolean).join(' · ');
  return location.pathname === path ? <span class="soft">{name}</span> : <a href={path}>{name}</a>;
}
