import { useState } from 'preact/hooks';
import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import type { NetworkAccess } from '../../../contracts/api/network-access.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { useAction } from '../../components/use-action.ts';
import { getFormText } from '../../format/form-data.ts';
import { isLoopback } from '../../format/public-address.ts';
import { networkTexts } from '../../i18n/network-access.ts';
import { PasswordPanel } from '../profile/password-panel.tsx';
import { TwoFactorPanel } from '../profile/two-factor-panel.tsx';

const IPV4_ADDRESS = /^[\d.]+$/;

const isOtherMachine = (host: string, { lan_addresses: own }: NetworkAccess): boolean =>
  IPV4_ADDRESS.test(host) && !own.includes(host);

export function LanPanel({ access }: { readonly access: NetworkAccess }) {
  const t = networkTexts.value.lan;
  const { url, lan_host: host, lan_override: override, started_at: startedAt } = access;
  /** The last change, and the start time of the API that took it. */
  const [request, setRequest] = useState<{ readonly host: string | null; readonly startedAt: string }>();
  const isPending = request !== undefined && request.host !== host;
  const isRestarting = isPending && request.startedAt === startedAt;
  const mayChange = access.is_supervised && override === null && !isRestarting;
  const hasMoved = host !== null && isOtherMachine(host, access);
  const change = async (wanted: string | null): Promise<void> => {
    if (wanted === null) await callApi(networkAccessApi.closeLan);
    else await callApi(networkAccessApi.openLan, { body: { host: wanted } });
    setRequest({ host: wanted, startedAt });
  };
  // This page will not hear from Telltale again.
  if (request?.host === null && !isLoopback(location.hostname)) return <p role="status">{t.left}</p>;
  return (
    <Panel id="other-devices" title={t.title}>
      <div class="setup-body">
        {url === null ? <p>{t.closed}</p> : <ConsoleAddress url={url} />}
        {override !== null && <p>{t.bySetting(override)}</p>}
        {!access.is_supervised && <p>{t.notSupervised}</p>}
        {hasMoved && <p>{t.moved(host)}</p>}
        {isPending && <p role="status">{isRestarting ? t.restarting : t.failed}</p>}
        {mayChange && (host === null || hasMoved) && <LanSteps access={access} open={change} />}
        {mayChange && host !== null && (
          <ConfirmButton
            label={t.close}
            title={t.close}
            hint={t.closeEffect}
            submitLabel={t.closeNow}
            onSubmit={() => change(null)}
          />
        )}
      </div>
    </Panel>
  );
}

function ConsoleAddress({ url }: { readonly url: string }) {
  const t = networkTexts.value.lan;
  return (
    <>
      <p>{t.scan}</p>
      <QrCode text={url} label={t.qrCode} />
      <CopyableCode text={url} />
    </>
  );
}

function LanSteps({
  access,
  open,
}: {
  readonly access: NetworkAccess;
  readonly open: (host: string) => Promise<void>;
}) {
  const t = networkTexts.value.lan;
  const { has_password: hasPassword = false, has_second_factor: hasFactor = false } = currentUser.value ?? {};
  const [step, setStep] = useState<'start' | 'credentials' | 'address'>('start');
  const { run, isBusy, error } = useAction();
  const [mistake, setMistake] = useState<string>();
  const submit = (form: FormData): void => {
    const host = getFormText(form, 'host').toLowerCase();
    const isMistyped = access.lan_addresses.length > 0 && isOtherMachine(host, access);
    setMistake(isMistyped ? t.notOwn(host) : undefined);
    if (!isMistyped) void run(() => open(host));
  };
  if (step === 'start') {
    return (
      <button class="btn main" onClick={() => setStep(hasPassword && hasFactor ? 'address' : 'credentials')}>
        {t.begin}
      </button>
    );
  }
  return (
    <>
      {step === 'credentials' && (
        <div class="people credentials">
          <p>{t.credentialsFirst}</p>
          <PasswordPanel isOpen={!hasPassword} />
          {hasPassword && <TwoFactorPanel />}
        </div>
      )}
      {hasPassword && hasFactor && (
        <Form onSubmit={submit}>
          <TextField
            label={t.host}
            hint={t.hostHint(access.lan_addresses)}
            error={mistake ?? error}
            name="host"
            defaultValue={access.lan_addresses[0]}
            required
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
          />
          <p>{t.openEffect}</p>
          {access.has_public_address && <p class="field-error">{t.publicAddress}</p>}
          <button class="btn main" disabled={isBusy}>
            {t.open}
          </button>
        </Form>
      )}
    </>
  );
}
