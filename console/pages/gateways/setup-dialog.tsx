import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { AddedGateway } from '../../../contracts/api/gateways.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { BehindMore } from '../../components/behind-more.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, TextField } from '../../components/form.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { formatDateTime } from '../../format/times.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { gatewayCommand } from './gateway-command.ts';

/** Adds a gateway, or replaces the token of a pending one. */
export const requestGatewayToken = async (id: string): Promise<AddedGateway> =>
  await callApi(gatewaysApi.add, { body: { id } });

/** Shows the set-up command. The broker's address, which may have a password, never leaves the browser. */
export function SetupDialog({ added, onClose }: { readonly added: AddedGateway; readonly onClose: () => void }) {
  const t = gatewayTexts.value;
  const [broker, setBroker] = useState('mqtt://localhost:1883');
  const [hasShake, setShake] = useState(false);
  return (
    <Dialog
      title={t.setUp(added.id)}
      submitLabel={t.done}
      cancelLabel={null}
      onSubmit={() => undefined}
      onClose={onClose}
    >
      <TextField label={t.broker} value={broker} spellcheck={false} onValueChange={setBroker} />
      <BehindMore unless={showsSeismic.value}>
        <Checkbox label={t.hasShake} checked={hasShake} onToggle={setShake} />
      </BehindMore>
      <p>{t.runCommand(formatDateTime(Date.parse(added.token_expires_at), userLocale.value, now.value))}</p>
      <CopyableCode text={gatewayCommand({ url: location.origin, token: added.token, broker, hasShake })} />
      {broker.trim() !== '' && <p class="small">{t.brokerLogin}</p>}
      {showsSeismic.value && <p class="small">{t.feedHint}</p>}
      {isLoopback(location.hostname) && <p class="small">{t.localOnly}</p>}
    </Dialog>
  );
}
