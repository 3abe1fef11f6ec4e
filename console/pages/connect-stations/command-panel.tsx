import type { Gateway } from '../../../contracts/api/gateways.ts';
import { now } from '../../api/clock.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Form } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { formatDateTime } from '../../format/times.ts';
import { connectTexts } from '../../i18n/connect-stations.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale } from '../../i18n/texts.ts';
import { quote } from '../gateways/gateway-command.ts';
import { GatewayStateBadge } from '../gateways/gateway-status.tsx';
import { feedCommand, type Feed } from './feeds.ts';
import { issuedToken, issueToken } from './prepare-gateway.ts';

interface CommandPanelProps {
  readonly gateway: Gateway;
  readonly feeds: readonly Feed[];
}

export function CommandPanel({ gateway, feeds }: CommandPanelProps) {
  const t = connectTexts.value;
  return (
    <Panel title={t.commandTitle} aside={<GatewayStateBadge state={gateway.state} />}>
      <div class="body">
        {gateway.state === 'pending' ? (
          <Enrolment gateway={gateway} feeds={feeds} />
        ) : (
          <>
            <p>{t.restart}</p>
            <CopyableCode text={feedCommand(gateway.id, feeds, [])} />
          </>
        )}
        <p class="small soft">{t.keepRunning}</p>
        <a class="link" href="/manual/public-stations.html#keep-the-gateway-running">
          {t.asService}
        </a>
      </div>
    </Panel>
  );
}

function Enrolment({ gateway: { id, token_expires_at: expiresAt }, feeds }: CommandPanelProps) {
  const t = connectTexts.value;
  const issued = issuedToken.value;
  const storedExpiryMs = Date.parse(expiresAt ?? '');
  const expiresMs = issued?.id === id ? Date.parse(issued.token_expires_at) : 0;
  // A later expiry means that somebody else has replaced the token.
  if (issued === undefined || expiresMs < storedExpiryMs || expiresMs <= now.value) {
    return (
      <Form onSubmit={() => issueToken(id)}>
        <p>{storedExpiryMs <= now.value ? t.tokenExpired : t.tokenGone}</p>
        <button class="btn">{t.newCommand}</button>
      </Form>
    );
  }
  return (
    <>
      <p>{t.run(formatDateTime(expiresMs, userLocale.value, now.value))}</p>
      <CopyableCode text={feedCommand(id, feeds, ['--url', quote(location.origin), '--token', issued.token])} />
      {isLoopback(location.hostname) && <p class="small soft">{gatewayTexts.value.localOnly}</p>}
    </>
  );
}
