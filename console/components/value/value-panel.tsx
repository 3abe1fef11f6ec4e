import type { Device } from '../../../contracts/api/devices.ts';
import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { devicePathParam, devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncContent } from '../async-content.tsx';
import { findMetric, mayChangeMetrics, titleOf } from '../metric/metric-actions.ts';
import { MetricCorrections } from '../metric/metric-corrections.tsx';
import { MuteNote } from '../mute.tsx';
import { LimitSummary } from './limit-summary.tsx';
import { canHaveLimits } from './probe.ts';
import { DeviceLimitEditor } from './reach-fields.tsx';
import { useShownValue, type ShownValue } from './shown-value.ts';
import { ValueSheet } from './value-sheet.tsx';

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
  const alerting = useApi(limitsApi.describeAlerting, {
    params: { id: devicePathParam(deviceId), metric },
    intervalMs: ALERTING_REFRESH_MS,
  });
  const limit = alerting.current()?.limit;
  const { loaded, shown } = useShownValue(deviceId, metric, limit, () => {
    alerting.reload();
    onChange();
  });
  const device = loaded.current();
  return (
    <ValueSheet
      title={titleOf(metric, device && findMetric(device, metric)?.label)}
      subtitle={device && <DeviceName device={device} />}
      // Merging or deleting the metric leaves nothing to show.
      isGone={device !== undefined && shown === undefined}
      onClose={onClose}
    >
      {(close) => (
        <>
          {limit && <MuteNote rule={limit.rule} device={deviceId} until={limit.muted_until} />}
          {alerting.current()?.other_rules.map(({ id, muted_until: until }) => (
            <MuteNote key={id} rule={id} device={deviceId} until={until} />
          ))}
          {shown === undefined ? (
            <AsyncContent from={loaded}>{() => null}</AsyncContent>
          ) : (
            <AsyncContent from={alerting}>
              {(found) => <ValueBody {...{ shown, close }} alerting={found} />}
            </AsyncContent>
          )}
        </>
      )}
    </ValueSheet>
  );
}

interface ValueBodyProps {
  readonly shown: ShownValue;
  readonly alerting: MetricAlerting;
  readonly close: () => void;
}

function ValueBody({ shown, alerting, close }: ValueBodyProps) {
  const { device, probe, onChanged } = shown;
  const corrections = <MetricCorrections device={device} metric={probe.metric} onChanged={onChanged} />;
  if (mayChangeMetrics(device) && canHaveLimits(probe))
    return <DeviceLimitEditor key={probe.counter} {...{ shown, alerting, corrections, close }} />;
  return (
    <LimitSummary {...{ shown, probe, alerting }} site={device.site}>
      {corrections}
    </LimitSummary>
  );
}

export function DeviceName({ device }: { readonly device: Device }) {
  const path = `/devices/${devicePathSegment(device.id)}`;
  const name = [device.name ?? device.id, device.site].filter(Boolean).join(' · ');
  return location.pathname === path ? <span class="soft">{name}</span> : <a href={path}>{name}</a>;
}
