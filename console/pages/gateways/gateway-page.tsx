import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { AddedGateway, GatewayDetails } from '../../../contracts/api/gateways.ts';
import { GATEWAY_SYNC_INTERVAL_S } from '../../../contracts/protocol/gateway.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { Age } from '../../components/age.tsx';
import { EmptyState, LoadingPage } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Facts, type Fact } from '../../components/facts.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { formatNumber } from '../../format/measures.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale } from '../../i18n/texts.ts';
import { ExampleRequest } from './example-request.tsx';
import { formatQueue, GatewayStateBadge, hasOnlyFeeds, isMotion } from './gateway-status.tsx';
import { countWaiting, useNewSensors } from './inbox/inbox.tsx';
import { SensorsPanel } from './sensors-panel.tsx';
import { requestGatewayToken, SetupDialog } from './setup-dialog.tsx';
import { filterText, needsFilter } from './text-filter.ts';
import { TopicsPanel } from './topics-panel.tsx';
import './gateways.css';

export function GatewayPage({ id }: { readonly id: string }) {
  const t = gatewayTexts.value;
  const { data, error, reload } = useApi(gatewaysApi.get, {
    params: { id },
    intervalMs: GATEWAY_SYNC_INTERVAL_S * 1000,
  });
  const newSensors = useNewSensors(id);
  const [added, setAdded] = useState<AddedGateway>();
  const gateway = data.value;
  if (gateway?.id !== id) return <LoadingPage error={error.value} reload={reload} />;
  const { state } = gateway;
  const isEnrolled = state === 'online' || state === 'offline';
  const waiting = countWaiting(newSensors.current());
  const header = (
    <>
      <GatewayStateBadge state={state} />
      {isEnrolled && (
        <a class={waiting > 0 ? 'btn main' : 'link'} href={`/new-sensors?gateway=${id}`}>
          {waiting > 0 ? t.inbox.waiting(waiting) : t.inbox.title}
        </a>
      )}
      {state !== 'revoked' && <Actions gateway={gateway} changed={reload} />}
    </>
  );
  return (
    <PageLayout title={id} class="gateways" header={header}>
      {state === 'pending' && (
        <section class="panel" aria-label={t.waiting}>
          <EmptyState title={t.waiting} hint={t.waitingHint}>
            <button
              class="btn"
              onClick={() => void withErrorToast(async () => setAdded(await requestGatewayToken(id)))()}
            >
              {t.newToken}
            </button>
          </EmptyState>
        </section>
      )}
      {state === 'revoked' && <p class="soft">{t.revokedHint}</p>}
      {state === 'offline' && <p class="soft">{t.stale}</p>}
      {isEnrolled && <StatusPanel gateway={gateway} />}
      {needsFilter(Math.max(gateway.adopted.length, gateway.topics.length)) && (
        <SearchFilter text={filterText()} label={t.filter} hint={t.filter} />
      )}
      {state !== 'pending' && <SensorsPanel gateway={gateway} changed={reload} />}
      {isEnrolled && <ExampleRequest gateways={[gateway]} isOpen={gateway.sensors.length === 0} />}
      {isEnrolled && !hasOnlyFeeds(gateway) && <TopicsPanel topics={gateway.topics} />}
      {added !== undefined && <SetupDialog added={added} onClose={() => setAdded(undefined)} />}
    </PageLayout>
  );
}

/** Votes and trust matter only for seismic sensors. */
const showsVotes = ({ trusted, sensors, adopted }: GatewayDetails): boolean =>
  trusted ||
  adopted.some(({ model }) => Boolean(model)) ||
  sensors.some(
    ({ models, station, values }) => (models ?? station) !== undefined || values.some(({ metric }) => isMotion(metric)),
  );

interface ActionsProps {
  readonly gateway: GatewayDetails;
  readonly changed: () => void;
}

function Actions({ gateway, changed }: ActionsProps) {
  const { id, trusted, devices } = gateway;
  const t = gatewayTexts.value;
  const params = { id };
  return (
    <div class="end">
      {hasGlobalRole('admin') &&
        showsVotes(gateway) &&
        (trusted ? (
          <ConfirmButton
            key="untrust"
            label={t.untrust}
            title={t.untrust}
            hint={t.untrustHint}
            submitLabel={t.untrust}
            onSubmit={() => callApi(gatewaysApi.untrust, { params }).then(changed)}
          />
        ) : (
          <ConfirmButton
            key="trust"
            label={t.trust}
            title={t.trustTitle(id)}
            hint={hasOnlyFeeds(gateway) ? t.feedTrustWarning : t.trustWarning}
            submitLabel={t.trust}
            onSubmit={() =>
              callApi(gatewaysApi.trust, { params, body: { accept_unauthenticated_inputs: true } }).then(changed)
            }
          >
            <label>
              <input type="checkbox" required /> {t.trustConfirm}
            </label>
          </ConfirmButton>
        ))}
      <ConfirmButton
        label={t.revoke}
        title={t.revokeTitle(id)}
        hint={t.revokeHint(devices)}
        submitLabel={t.revoke}
        onSubmit={() => callApi(gatewaysApi.revoke, { params }).then(changed)}
      />
    </div>
  );
}

function StatusPanel({ gateway }: { readonly gateway: GatewayDetails }) {
  const t = gatewayTexts.value;
  const { status, trusted, last_seen_at: lastSeenAt } = gateway;
  const dropped = status?.queue.dropped ?? 0;
  const facts: readonly Fact[] = [
    [t.lastSeen, lastSeenAt !== null && <Age key="seen" at={lastSeenAt} />],
    ...(status?.inputs ?? []).map(({ address, kind, connected, error }) => {
      const state = connected ? t.connected : [t.disconnected, ...(error === null ? [] : [error])].join(': ');
      return [kind.toUpperCase(), `${address} · ${state}`] as const;
    }),
    [t.deliveryError, status?.ingest_error],
    [t.queue, formatQueue(gateway)],
    [t.discarded, dropped > 0 && formatNumber(dropped, userLocale.value.locale)],
    [t.votes, showsVotes(gateway) && (trusted ? `${t.trusted}. ${t.trustedHint}` : t.votesHint)],
    [t.version, status?.version],
  ];
  return (
    <Panel title={t.status}>
      <div class="body">
        <Facts items={facts} />
        {!trusted && gateway.sensors.some(({ station }) => station) && (
          <p class="note">
            <b>{t.feedVote}</b>
          </p>
        )}
        {status?.notes.map((note) => (
          <p key={note} class="note" lang="en">
            {note}
          </p>
        ))}
      </div>
    </Panel>
  );
}
