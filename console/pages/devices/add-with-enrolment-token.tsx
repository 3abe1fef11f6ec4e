import { useState } from 'preact/hooks';
import { addedDeviceSchema } from '../../../contracts/api/devices.ts';
import { callApi } from '../../api/api.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { EnrolmentLabels } from '../../components/enrolment-labels.tsx';
import { texts } from '../../i18n/texts.ts';
import { enrolmentCommands, type NewDevice } from './commands.ts';

/**
 * Registers a device that generates its own key, and shows its enrolment token as a printable QR code and as a command.
 */
export function AddWithEnrolmentToken({ device }: { readonly device: NewDevice }) {
  const t = texts.value.devices;
  const [token, setToken] = useState<string | undefined>(undefined);
  const add = withErrorToast(async () => {
    const { id, lat, lon } = device;
    const body = { id, position: { type: 'Point', coordinates: [lon, lat] } };
    const added = await callApi(addedDeviceSchema, '/v1/devices', { method: 'POST', body });
    setToken(added.enrolment_token ?? undefined);
  });
  if (token === undefined) {
    return (
      <div class="field">
        <button type="button" class="btn main" onClick={() => void add()}>
          {t.createToken}
        </button>
        <small>{t.createTokenHint}</small>
      </div>
    );
  }
  return (
    <>
      <p>{t.tokenOnce}</p>
      <EnrolmentLabels labels={[{ device: device.id, token }]} />
      <div class="field">
        {t.runHere}
        <CopyableCode text={enrolmentCommands(device, token)} />
      </div>
    </>
  );
}
