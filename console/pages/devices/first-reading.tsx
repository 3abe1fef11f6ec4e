import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { devicePathParam, devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Icon } from '../../components/icon.tsx';
import { canHaveLimits, isTemperature } from '../../components/value/probe.ts';
import { ValuePanel } from '../../components/value/value-panel.tsx';
import { deviceCodeTexts } from '../../i18n/device-code.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts } from '../../i18n/texts.ts';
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
    const device = await callApi(devicesApi.get, { params: { id: devicePathParam(id) }, signal });
    return { values: valuesOfPresentHardware(device), alert: listed?.alert };
  };
  const { values = [], alert } = useResource(id, load, REFRESH_INTERVAL_MS).current() ?? {};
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
  return (
    <>
      <div class={`wait${hasReported ? ' reported' : ''}`}>
        <Icon name={hasReported ? 'online' : 'silent'} />
        <b role="status">{hasReported ? t.firstReadingReceived : t.waiting}</b>
        {!hasReported && <p>{t.waitingHint}</p>}
        {hasReported && (
          <>
            <p class="values">
              <ValueList values={values} />
            </p>
            <p role="status">{alert ? <ActiveAlertLink alert={alert} /> : hasNoLimits && next.tryAlert}</p>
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

/** A replaced device keeps its old readings, and the old hardware's clock may have been ahead. */
function valuesOfPresentHardware({ metrics, keys, replaced_at: replacedAt }: Device) {
  if (keys.every((key) => key.revoked_at !== null)) return [];
  const sinceMs = replacedAt === undefined ? -Infinity : Date.parse(replacedAt);
  return metrics.flatMap(({ name, unit, value, at }) =>
    value !== null && at !== null && Date.parse(at) > sinceMs ? { metric: name, unit, value } : [],
  );
}
