import { useRef, useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { exampleReadingFor } from '../devices/commands.ts';
import { EnrolmentToken, type IssuedToken } from '../devices/enrolment-token.tsx';

/** A revocation takes effect at once, so its time is not compared with the browser's estimate of the server's clock. */
export const hasValidKey = ({ keys }: Device): boolean =>
  keys.some((key) => key.revoked_at === null && (key.not_after === null || Date.parse(key.not_after) > serverNowMs()));

interface ReplaceDialogProps {
  readonly device: Device;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** Confirms a hardware replacement, or a new token for a device without a valid key, and then shows the token. */
export function ReplaceDialog({ device, onChanged, onClose }: ReplaceDialogProps) {
  const t = texts.value.lifeCycle;
  const [isReplacement] = useState(hasValidKey(device));
  const [example] = useState(exampleReadingFor(device.metrics));
  const [hasHistory] = useState(device.metrics.length > 0);
  const issued = useRef<IssuedToken>();
  const [token, setToken] = useState<IssuedToken>();
  const name = device.name ?? device.id;
  const issue = async (form: FormData): Promise<void> => {
    const body = { keep_calibration: form.has('keep') || undefined };
    const reply = await callApi(credentialsApi.replaceHardware, { params: { id: device.id }, body });
    issued.current = { device: device.id, token: reply.token, expiresAt: reply.expires_at };
    onChanged();
  };
  if (token !== undefined) {
    return (
      <Dialog
        key="token"
        title={t.tokenTitle(name)}
        submitLabel={t.done}
        cancelLabel={null}
        onSubmit={() => undefined}
        onClose={onClose}
      >
        {device.state === 'disabled' && <p>{t.enableFirst}</p>}
        <EnrolmentToken labels={[token]} example={example} hasHistory={hasHistory} />
      </Dialog>
    );
  }
  return (
    <Dialog
      key="confirm"
      title={isReplacement ? t.replaceTitle(name) : t.newTokenTitle(name)}
      hint={isReplacement ? t.replaceHint : t.newTokenHint}
      submitLabel={isReplacement ? t.replaceConfirm : t.newTokenConfirm}
      onSubmit={issue}
      onClose={() => (issued.current === undefined ? onClose() : setToken(issued.current))}
    >
      {isReplacement && device.metrics.length > 0 && <Checkbox name="keep" label={t.keepCalibration} />}
    </Dialog>
  );
}
