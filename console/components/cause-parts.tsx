import type { Alert } from '../../contracts/api/alerts.ts';
import { outagesApi } from '../../contracts/api/endpoints/outages.ts';
import { useApi } from '../api/use-api.ts';
import { formatDateTime } from '../format/times.ts';
import { texts } from '../i18n/texts.ts';
import { groupAcknowledgementOf, groupIdOf } from '../live/causes.ts';
import { formatAlertTitle } from './alert-text.ts';
import { AsyncContent } from './async-content.tsx';
import { describeGroup, formatCauseTitle } from './cause-text.ts';
import { describeProgress } from './delivery-progress.ts';
import { ConfirmButton } from './dialog.tsx';
import { currentWording } from './story/use-incident.ts';
import { channelNameOf, useAlertDeliveries } from './use-deliveries.ts';

export const formatHeading = (alert: Alert): string =>
  groupIdOf(alert) === undefined ? formatAlertTitle(alert, texts.value) : formatCauseTitle(alert, currentWording());

/** Describes the outage or recurrence of an alert, who was notified and who acknowledged. Its last line introduces the alert. */
export function CauseNote({ alert }: { readonly alert: Alert }) {
  const wording = currentWording();
  const { t, words, settings, nowMs } = wording;
  const deliveries = useAlertDeliveries(alert.id, groupIdOf(alert)) ?? [];
  const answer = groupAcknowledgementOf(alert);
  const answered =
    answer &&
    words.acknowledgedAt(answer.token_name ?? answer.by, formatDateTime(Date.parse(answer.at), settings, nowMs));
  return (
    <div class="cause-note">
      <p>{describeGroup(alert, wording)}</p>
      <p class="soft">{describeProgress(deliveries, wording, channelNameOf)}</p>
      <p>{answered ?? words.notAcknowledged}</p>
      {alert.outage?.acknowledged && <OutageNote key={alert.outage.acknowledged.at} id={alert.outage.id} />}
      <OutageDevicesButton alert={alert} />
      <b>{`${alert.outage === undefined ? t.causes.oneCrossing : t.causes.oneDevice}: ${formatAlertTitle(alert, t)}`}</b>
    </div>
  );
}

/** An alert's own note is a line of its story. That of an outage is stored on the outage only. */
function OutageNote({ id }: { readonly id: string }) {
  const note = useApi(outagesApi.get, { params: { id } }).data.value?.acknowledged?.note;
  return note ? <p>{currentWording().words.quote(note)}</p> : null;
}

export function OutageDevicesButton({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  if (alert.outage === undefined) return null;
  return (
    <ConfirmButton
      label={t.causes.devices}
      title={formatCauseTitle(alert, currentWording())}
      submitLabel={t.devices.close}
      cancelLabel={null}
      onSubmit={() => undefined}
    >
      <OutageDevices id={alert.outage.id} />
    </ConfirmButton>
  );
}

function OutageDevices({ id }: { readonly id: string }) {
  return (
    <AsyncContent from={useApi(outagesApi.get, { params: { id } })}>
      {({ devices }) => (
        <ul class="outage-devices" tabIndex={0}>
          {devices.map((device) => (
            <li key={device.id}>
              {device.name} <span class="soft">· {texts.value.causes.memberStates[device.state]}</span>
            </li>
          ))}
        </ul>
      )}
    </AsyncContent>
  );
}
