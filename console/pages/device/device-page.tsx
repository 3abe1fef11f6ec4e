import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { gatewayOfOwner } from '../../../core/identity/gateway-owner.ts';
import { callApiWithEtag } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { hasRole, mayCall } from '../../api/permissions.ts';
import { useResource } from '../../api/use-resource.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { formatAreaNames } from '../../components/area-names.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Facts, type Fact } from '../../components/facts.tsx';
import { useDocumentTitle, Panel } from '../../components/layout.tsx';
import { CorrectionsPanel } from '../../components/metric/corrections-panel.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { formatMetricNames, formatNumber, formatPosition, formatPercent } from '../../format/measures.ts';
import { formatShortDate, roundDuration } from '../../format/times.ts';
import { GatewayLink } from '../../components/gateway-link.tsx';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { isMotion } from '../gateways/gateway-status.tsx';
import { applyDeviceAction, restoreDevice } from '../devices/device-actions.ts';
import { DeviceStatus } from '../devices/device-status.tsx';
import { MaintenanceDialog } from '../devices/maintenance-dialog.tsx';
import { CalibrationPanel } from './calibration-panel.tsx';
import { ClockPanel } from './clock-panel.tsx';
import { CurrentValues } from './current-values.tsx';
import { DeviceNotices } from './device-notices.tsx';
import { EditDeviceDialog } from './edit-device-dialog.tsx';
import { EraseButton } from './erase-button.tsx';
import { FirmwarePanel } from './firmware-panel.tsx';
import { SensorHealthPanel } from './health-panel.tsx';
import { ApiKeysPanel, SigningKeysPanel } from './key-panels.tsx';
import { ReadingsPanel } from './readings-panel.tsx';
import { RejectionsPanel } from './rejections-panel.tsx';
import { hasValidKey, ReplaceDialog } from './replace-dialog.tsx';
import { ServiceHistoryPanel } from './service-history-panel.tsx';
import { useCalibrations } from './use-calibrations.ts';
import './device.css';

/** Faster while waiting for the first reading, so that the status does not trail the chart. */
const refreshIntervalMs = (loaded: { readonly data: Pick<Device, 'heard_at'> } | undefined): number =>
  loaded?.data.heard_at === null ? 1000 : 5000;

type DialogName = 'edit' | 'maintenance' | 'replace';

export function DevicePage({ id: segment }: { readonly id: string }) {
  const t = texts.value.device;
  const id = segment.replace(/^~/, '');
  const [dialog, open] = useState<DialogName>();
  const [revision, setRevision] = useState(0);
  const loaded = useResource(
    id,
    (signal) => callApiWithEtag(devicesApi.get, { params: { id: devicePathParam(id) }, signal }),
    refreshIntervalMs,
  );
  const current = loaded.data.value;
  const name = current?.data.name ?? id;
  useDocumentTitle(name);
  const calibrations = useCalibrations(current?.data);
  if (current === undefined) return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
  const device = current.data;
  const mayChange = mayCall(devicesApi.update) && device.retired_at === null;
  const onChanged = (): void => {
    loaded.reload();
    setRevision((count) => count + 1);
  };
  const describeLastContact = (): string => {
    const { retired_at: retiredAt, heard_at: heardAt } = device;
    if (retiredAt !== null) return t.retired(formatShortDate(Date.parse(retiredAt), userLocale.value, now.value));
    if (heardAt === null) return t.neverSeen;
    return t.lastSeen(texts.value.ago(roundDuration((now.value - Date.parse(heardAt)) / 1000)));
  };
  const close = (): void => open(undefined);
  return (
    <main id="main" class="page device" tabIndex={-1}>
      <header class="page-head">
        <h1>{name}</h1>
        <DeviceStatus device={device} />
        <span class="soft">{describeLastContact()}</span>
        {mayCall(devicesApi.update) && <Actions {...{ device, open }} reload={loaded.reload} />}
      </header>
      <DeviceNotices device={device} mayChange={mayChange} open={open} reload={loaded.reload} />
      {device.retired_at === null && <CurrentValues {...{ device, mayChange, onChanged }} />}
      <ReadingsPanel {...{ device, revision, onChanged }} />
      <CorrectionsPanel {...{ device, revision, onChanged }} />
      <div class="columns">
        <div class="panel-stack">
          <SensorHealthPanel device={device} />
          {calibrations.isNeeded && <CalibrationPanel {...{ device, calibrations, mayChange }} />}
          {device.reported_status && <FirmwarePanel status={device.reported_status} />}
          <RejectionsPanel id={id} />
          <ServiceHistoryPanel device={device} />
        </div>
        <DeviceDetailsPanel device={device} />
      </div>
      {mayCall(devicesApi.update) && <RareActions {...{ device, open }} reload={loaded.reload} />}
      <details class="disclosure">
        <summary>{limitTexts.value.diagnostics}</summary>
        <div class="columns">
          <ClockPanel id={id} />
          <div class="panel-stack">
            {!calibrations.isNeeded && <CalibrationPanel {...{ device, calibrations, mayChange }} />}
            <SigningKeysPanel device={device} mayChange={mayChange} reload={loaded.reload} />
            <ApiKeysPanel device={device} mayChange={mayChange} reload={loaded.reload} />
          </div>
        </div>
      </details>
      {dialog === 'edit' && <EditDeviceDialog current={current} loaded={loaded} onClose={close} />}
      {dialog === 'maintenance' && (
        <MaintenanceDialog
          devices={[id]}
          subject={name}
          current={device.maintenance}
          onChanged={loaded.reload}
          onClose={close}
        />
      )}
      {dialog === 'replace' && <ReplaceDialog device={device} onChanged={loaded.reload} onClose={close} />}
    </main>
  );
}

interface ActionsProps {
  readonly device: Device;
  readonly reload: () => void;
  readonly open: (dialog: DialogName) => void;
}

async function changeService({ id, name }: Device, action: 'enable' | 'disable' | 'retire'): Promise<void> {
  const t = texts.value.device;
  await applyDeviceAction([id], { action });
  showToast({ enable: t.enabled, disable: t.disabled, retire: t.isRetired }[action](name ?? id));
}

function Actions({ device, reload, open }: ActionsProps) {
  const t = texts.value.device;
  const { state, retired_at: retiredAt, maintenance } = device;
  const enable = withErrorToast(() => changeService(device, 'enable').then(reload));
  const restore = withErrorToast(() => restoreDevice(device).then(reload));
  if (retiredAt !== null) {
    return (
      <button class="btn end" onClick={() => void restore()}>
        {t.restore}
      </button>
    );
  }
  return (
    <div class="end">
      <button class="btn" onClick={() => open('edit')}>
        {t.edit}
      </button>
      {maintenance === undefined && (
        <button class="btn" onClick={() => open('maintenance')}>
          {texts.value.lifeCycle.startMaintenance}
        </button>
      )}
      {state === 'disabled' && (
        <button class="btn" onClick={() => void enable()}>
          {t.enable}
        </button>
      )}
    </div>
  );
}

/** These take the device out of service, so they are kept away from the everyday buttons. */
function RareActions({ device, reload, open }: ActionsProps) {
  const t = texts.value.device;
  const name = device.name ?? device.id;
  const isRetired = device.retired_at !== null;
  return (
    <div class="toolbar">
      {!isRetired && (hasValidKey(device) || device.gateway !== undefined) && (
        <button class="btn" onClick={() => open('replace')}>
          {texts.value.lifeCycle.replace}
        </button>
      )}
      {!isRetired && device.state !== 'disabled' && (
        <ConfirmButton
          label={t.disable}
          title={t.disableTitle(name)}
          hint={t.disableHint}
          submitLabel={t.disableConfirm}
          onSubmit={() => changeService(device, 'disable').then(reload)}
        />
      )}
      {!isRetired && (
        <ConfirmButton
          label={t.retire}
          title={t.retireTitle(name)}
          hint={t.retireHint}
          submitLabel={t.retireConfirm}
          onSubmit={() => changeService(device, 'retire').then(reload)}
        />
      )}
      {hasRole('admin') && <EraseButton device={device} />}
    </div>
  );
}

/** The device's properties; empty ones are omitted. */
function DeviceDetailsPanel({ device }: { readonly device: Device }) {
  const t = texts.value.device;
  const { locale } = userLocale.value;
  const { position, metrics, rules, tags, availability } = device;
  const perS = metrics.reduce((sum, { per_s: each }) => sum + (each ?? 0), 0);
  const isNew = now.value - Date.parse(device.created_at) < 30 * 86_400_000;
  const names = formatMetricNames(
    metrics.map(({ name, label }) => (isMotion(name) ? (label ?? name) : titleOf(name, label))),
  );
  const facts: readonly Fact[] = [
    [texts.value.devices.name, <code>{device.id}</code>],
    [t.site, device.site],
    [t.zone, formatAreaNames(device)],
    [t.location, position === null ? '' : placeOf(position, locale)],
    [t.stationCode, metrics.some(({ name }) => isMotion(name)) && (device.station_code ?? null)],
    [t.owner, gatewayOfOwner(device.owner) === undefined && device.owner],
    [gatewayTexts.value.signedBy, device.gateway !== undefined && <GatewayLink id={device.gateway} />],
    [t.alertMode, (showsSeismic.value || device.status !== 'Actual') && texts.value.status[device.status]],
    [t.metrics, perS >= 1 ? t.perSecond(formatNumber(perS, locale, perS < 10 ? 1 : 0), names) : names],
    [texts.value.sensorHealth.interval, intervalOf(device)],
    [texts.value.sensorHealth.offlineAfter, device.heard_at !== null && offlineAfterOf(device)],
    [t.tags, tags.join(', ')],
    [
      t.rules,
      rules.length > 0 &&
        rules.map(({ id, headline }) => (
          <span key={id} class="one">
            <a href={`/rules/${encodeURIComponent(id)}`}>{ruleTitleOf(headline)}</a>
          </span>
        )),
    ],
    [
      t.availability,
      availability === null
        ? ''
        : t[isNew ? 'uptimeSinceFirstReading' : 'uptime30Days'](formatPercent(availability, locale)),
    ],
  ];
  return (
    <Panel id="facts" title={t.details}>
      <Facts class="body" items={facts} />
    </Panel>
  );
}

function intervalOf({ report_interval_s: setS, learned_interval_s: learnedS }: Device): string {
  const t = texts.value;
  if (typeof setS === 'number') return t.span(roundDuration(setS));
  if (typeof learnedS !== 'number') return '';
  return t.sensorHealth.learnedInterval(`${learnedS < 1 ? '< ' : ''}${t.span(roundDuration(Math.max(1, learnedS)))}`);
}

function offlineAfterOf({ report_interval_s: setS, learned_interval_s: learnedS }: Device): string {
  const t = texts.value.sensorHealth;
  return typeof (setS ?? learnedS) === 'number' ? t.afterIntervals : t.afterUnknownInterval;
}

function placeOf(position: NonNullable<Device['position']>, locale: string): string {
  const { lat, lon } = pointToPosition(position);
  return formatPosition(lat, lon, locale, 3);
}
