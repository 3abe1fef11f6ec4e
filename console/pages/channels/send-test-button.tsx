import { useState } from 'preact/hooks';
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { Channel, NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { isSirenChannel, offersEarthquakeTest } from '../../../contracts/operations/siren-channels.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { showErrorToast, showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { TextField } from '../../components/form.tsx';
import { sendChannelTest } from '../../components/send-channel-test.ts';
import { texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { isPersonalEmail } from './channel-traits.ts';

interface Props {
  readonly channel: Channel;
  readonly routes: readonly NotificationRouteListItem[];
  readonly reload: () => void;
}

export function SendTestButton({ channel, routes, reload }: Props) {
  const t = texts.value.channels;
  const [isBusy, setBusy] = useState(false);
  const [isAskingAddress, setAskingAddress] = useState(false);
  const user = currentUser.value;
  const type = { kind: channel.kind, preset: channel.settings.preset };
  // The API sends the test of somebody without an address to a person whom a route names.
  const hasSubstitute = routes.some(
    ({ disabled, channels, to }) => !disabled && channels.includes(channel.id) && to.people.length > 0,
  );
  const needsAddress = isPersonalEmail(channel) && user?.email === null && !hasSubstitute;
  const send = async (isEarthquake = false): Promise<void> => {
    setBusy(true);
    try {
      showToast(t.sendingTest);
      showToast((await sendChannelTest(channel, isEarthquake)).text);
    } catch (error) {
      showErrorToast(error);
    } finally {
      setBusy(false);
      reload();
    }
  };
  const saveAddress = async (form: FormData): Promise<void> => {
    const email = form.get('email');
    if (!user || typeof email !== 'string') return;
    await callApi(accountsApi.update, { params: { handle: user.handle }, body: { email } });
    currentUser.value = { ...user, email };
    void send();
  };
  const isDisabled = isBusy || channel.disabled;
  return (
    <div class="tests">
      <button class="btn" disabled={isDisabled} onClick={() => (needsAddress ? setAskingAddress(true) : void send())}>
        {isSirenChannel(type) ? t.soundTest : t.sendTest}
      </button>
      {showsSeismic.value && offersEarthquakeTest(type) && (
        <button class="link small" disabled={isDisabled} onClick={() => void send(true)}>
          {t.sendEarthquakeTest}
        </button>
      )}
      {isAskingAddress && (
        <Dialog
          title={t.askAddress}
          hint={t.askAddressHint}
          submitLabel={t.saveAndTest}
          onSubmit={saveAddress}
          onClose={() => setAskingAddress(false)}
        >
          <TextField label={t.ownAddress} name="email" type="email" autocomplete="email" required />
        </Dialog>
      )}
    </div>
  );
}
