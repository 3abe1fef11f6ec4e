import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Gateway } from '../../../contracts/api/gateways.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { Form } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { connectTexts } from '../../i18n/connect-stations.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { ALL_RULES, isDetectionOn } from '../rules/enable-detection.ts';
import { connectStations } from './connect-stations.ts';
import { isReceiving, type FeedProgress } from './feed-gateway.ts';
import type { Feed } from './feeds.ts';

const HEALTH_INTERVAL_MS = 3000;

interface TrustPanelProps {
  readonly gateway: Gateway;
  readonly feeds: readonly Feed[];
  readonly progress: FeedProgress;
  readonly onChange: () => void;
}

export function TrustPanel({ gateway, feeds, progress: { usable, toAdopt }, onChange }: TrustPanelProps) {
  const t = connectTexts.value;
  const rules = useApi(rulesApi.list, ALL_RULES);
  const required = useApi(overviewApi.getPlanBasis).data.value?.rule.k ?? 0;
  const { run, isBusy, error } = useAction();
  const isDone = gateway.trusted && usable > 0 && toAdopt.length === 0 && isDetectionOn(rules.data.value?.items ?? []);
  const isReady = gateway.state === 'online' && usable > 0;
  const isAdmin = hasGlobalRole('admin');
  const connect = async (): Promise<void> => {
    await run(() => connectStations(gateway.id, feeds));
    rules.reload();
    onChange();
  };
  const tooFew = gateway.status !== null && usable < required && (
    <p class="flagged">
      <Icon name="moderate" /> <b>{t.tooFew(usable, required)}</b>
    </p>
  );
  return (
    <Panel title={t.trustTitle}>
      {isDone ? (
        <div class="body">
          <p role="status">
            <b>{t.done(usable)}</b>{' '}
            {isReceiving(gateway) ? isAdmin && !tooFew && <DetectionHealth /> : <Outage gateway={gateway} />}
          </p>
          {tooFew}
          <a class="btn main" href="/">
            {t.toOverview}
          </a>
        </div>
      ) : (
        <Form class="body" onSubmit={connect}>
          <p>{t.action}</p>
          <p>{gatewayTexts.value.feedTrustWarning}</p>
          {tooFew}
          {isAdmin ? (
            <>
              <label>
                <input type="checkbox" required /> {gatewayTexts.value.trustConfirm}
              </label>
              <button class="btn main" disabled={!isReady || isBusy}>
                {usable > 0 ? t.confirm(usable) : t.confirmNone}
              </button>
            </>
          ) : (
            <p>{t.needsAdmin}</p>
          )}
          {error && (
            <p role="alert">
              {error} {t.retry}
            </p>
          )}
        </Form>
      )}
    </Panel>
  );
}

function Outage({ gateway }: { readonly gateway: Gateway }) {
  const t = connectTexts.value;
  return (
    <span class="flagged">
      <Icon name="moderate" /> {gateway.state === 'online' ? t.feedDown : t.gatewayDown}
    </span>
  );
}

/** Readiness comes from the health monitor, because enabled rules do not prove that data arrives. */
function DetectionHealth() {
  const t = connectTexts.value;
  const setup = useApi(overviewApi.getTown, { intervalMs: HEALTH_INTERVAL_MS }).data.value;
  return <>{setup?.stations === 'done' ? t.working : t.unconfirmed}</>;
}
