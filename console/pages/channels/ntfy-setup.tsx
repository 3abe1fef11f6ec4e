import { useState } from 'preact/hooks';
import { PUBLIC_NTFY_HOST } from '../../../core/notifications/public-ntfy.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { TextField } from '../../components/form.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { createTopic, DEFAULT_NTFY_SERVER, topicAddressOf } from './ntfy-topic.ts';

/** Makes up a topic, and gives the surrounding form the `url` of its channel. */
export function NtfySetup({ error }: { readonly error: string | undefined }) {
  const t = addPhoneTexts.value.ntfy;
  const [topic] = useState(createTopic);
  const [server, setServer] = useState(DEFAULT_NTFY_SERVER);
  const address = topicAddressOf(server, topic);
  return (
    <>
      <div class="subscribe">
        {address && (
          <a href={address.appLink}>
            <QrCode text={address.appLink} label={t.qrCode} />
          </a>
        )}
        <p>{t.subscribe}</p>
      </div>
      <CopyableCode text={topic} />
      <TextField
        label={t.server}
        hint={address && t.passesThrough(address.host)}
        error={address === undefined ? t.badServer : error}
        inputMode="url"
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        required
        value={server}
        onValueChange={setServer}
      />
      <input type="hidden" name="url" value={address?.url ?? ''} />
      {address && <p class="small soft">{address.host === PUBLIC_NTFY_HOST ? t.terms : t.ownServer}</p>}
    </>
  );
}
