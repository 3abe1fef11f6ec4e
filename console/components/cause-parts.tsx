import type { Alert } from '../../contracts/api/alerts.ts';
import { outagesApi } from '../../contracts/api/endpoints/outages.ts';
import { useApi } from '../api/use-api.ts';
import { texts } from '../i18n/texts.ts';
import { groupIdOf } from '../live/causes.ts';
import { AsyncContent } from './async-content.tsx';
import { describeGroup, formatCauseTitle } from './cause-text.ts';
import { describeProgress } from './delivery-progress.ts';
import { ConfirmButton } from './dialog.tsx';
import { currentWording } from './story/use-incident.ts';
import { channelNameOf, useAlertDeliveries } from './use-deliveries.ts';

/** Says which outage or recurrence an alert belongs to, and who was notified of that. */
export function CauseNote({ alert }: { readonly alert: Alert }) {
  const wording = currentWording();
  return (
    <div class="cause-note">
      <p>
        <b>{wording.t.causes.partOf(formatCauseTitle(alert, wording))}</b> {describeGroup(alert, wording)}
      </p>
      <p class="soft">
        {describeProgress(useAlertDeliveries(alert.id, groupIdOf(alert)) ?? [], wording, channelNameOf)}
      </p>
      <OutageDevicesButton alert={alert} />
    </div>
  );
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
