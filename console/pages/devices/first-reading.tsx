import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { devicePathParam, devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Icon } from '../../components/icon.tsx';
import { canHaveLimits, isTemperature } from '../../components/value/probe.ts';
import { ValuePanel } from '../../components/value/value-panel.tsx';
import { formatRejectionDetail } from '../../format/rejection-detail.ts';
import { formatDateTime } from '../../format/times.ts';
import { deviceCodeTexts } from '../../i18n/device-code.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { isMotion, ValueList } from '../gateways/gateway-status.tsx';
import { ActiveAlertLink } from './device-table.tsx';
import { searchDevices } from './search-devices.ts';
import './device-forms.css';

const REFRESH_INTERVAL_MS = 2000;

interface FirstReadingProps {
  readonly id: string;
  /** False while a command has yet to add the device. */
  readonly isRegistered: boolean;
}

/** Waits for a device's readings and shows them, then offers limits and shows the alert that they raise. */
export function FirstReading({ id, isRegistered }: FirstReadingProps) {
  const t = texts.value.devices;
  const next = deviceCodeTexts.value;
  const [opened, setOpened] = useState<string>();
  const load = async (signal: AbortSignal) => {
    const listed = (await searchDevices(id, signal)).find((device) => device.id === id);
    if (listed === undefined && !isRegistered) return undefined;
    const request = { params: { id: devicePathParam(id) }, signal };
    const [device, rejections] = await Promise.all([
      callApi(devicesApi.get, request),
      callApi(devicesApi.listRejections, request),
    ]);
    const invalid = rejections.items.find(
      ({ code, last_at: at }) => code === 'schema-invalid' && isOfPresentHardware(device, at),
    );
    return { values: valuesOfPresentHardware(device), alert: listed?.alert, invalid };
  };
  const { values = [], alert, invalid } = useResource(id, load, REFRESH_INTERVAL_MS).current() ?? {};
  const hasReported = values.length > 0;
  const devicePage = `/devices/${devicePathSegment(id)}`;
  const hasMotion = values.some(({ metric }) => isMotion(metric));
  const probe = values.find(isTemperature) ?? (hasMotion ? undefined : values.find(canHaveLimits));
  const limits = useApi(rulesApi.listLimits, {
    params: { id: devicePathParam(id) },
    enabled: probe !== undefined,
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const hasNoLimits = limits.data.value?.items.every(({ band }) => !band);
  const tryAlert = next.tryAlert[typeof probe?.value === 'boolean' ? 'state' : 'number'];
  return (
    <>
      <div class={`wait${hasReported ? ' reported' : ''}`}>
        <Icon name={hasReported ? 'online' : 'silent'} />
        <b role="status">{hasReported ? t.firstReadingReceived : t.waiting}</b>
        {!hasReported && <p>{t.waitingHint}</p>}
        {hasReported && (
          <p class="values">
            <ValueList values={values} />
          </p>
        )}
        {invalid && (
          <p role="status">
            {next.rejected(formatDateTime(Date.parse(invalid.last_at), userLocale.value, now.value))}{' '}
            {formatRejectionDetail(invalid.detail, texts.value)}
          </p>
        )}
        {hasReported && (
          <>
            <p role="status">{alert ? <ActiveAlertLink alert={alert} /> : hasNoLimits && tryAlert}</p>
            <div class="next">
              {probe && (
                <button type="button" class="btn" onClick={() => setOpened(probe.metric)}>
                  {limitTexts.value.set}
                </button>
              )}
              {!probe && !hasMotion && <a href="/rules#add">{next.addRule}</a>}
              {location.pathname !== devicePage && <a href={devicePage}>{t.view}</a>}
            </div>
          </>
        )}
      </div>
      {opened !== undefined && (
        <ValuePanel deviceId={id} metric={opened} onClose={() => setOpened(undefined)} onChange={limits.reload} />
      )}
    </>
  );
}

const isOfPresentHardware = ({ replaced_at: replacedAt }: Device, at: string): boolean =>
  replacedAt === undefined || Date.parse(at) > Date.parse(replacedAt);

/** A replaced device keeps its old readings, and the old hardware's clock may have been ahead. */
function valuesOfPresentHardware(device: Device) {
  const { metrics, keys } = device;
  if (keys.every((key) => key.revoked_at !== null)) return [];
  return metrics.flatMap(({ name, value, at, ...units }) =>
    value !== null && at !== null && isOfPresentHardware(device, at) ? { ...units, metric: name, value } : [],
  );
}
