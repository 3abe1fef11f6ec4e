import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import { GATEWAY_SYNC_INTERVAL_S } from '../../../contracts/protocol/gateway.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl } from '../../app/router.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { Form } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { connectTexts } from '../../i18n/connect-stations.ts';
import { AddressPanel } from './address-panel.tsx';
import { CommandPanel } from './command-panel.tsx';
import { assessFeedGateway, findFeedGateway, nextFeedGatewayId } from './feed-gateway.ts';
import { readFeeds, withFeeds, type Feed } from './feeds.ts';
import { issueToken } from './prepare-gateway.ts';
import { StationsPanel } from './stations-panel.tsx';
import { TrustPanel } from './trust-panel.tsx';
import './connect-stations.css';

const REFRESH_INTERVAL_MS = GATEWAY_SYNC_INTERVAL_S * 1000;

export function ConnectPage() {
  const t = connectTexts.value;
  const query = currentUrl.value.searchParams;
  const centres = useApi(dataCentresApi.list);
  const backLink = (
    <a class="btn end" href={`/plan?${withFeeds(query, []).toString()}`}>
      {t.plan}
    </a>
  );
  return (
    <PageLayout title={t.title} class="connect" header={backLink}>
      <AsyncContent from={centres}>
        {({ items }) => {
          const feeds = readFeeds(query, items);
          if (feeds.length === 0) return <EmptyState title={t.noStations} hint={t.noStationsHint} />;
          const incomplete = feeds.find(({ centre }) => centre.seedlink === null)?.centre;
          if (incomplete === undefined) return <GatewayChoice feeds={feeds} />;
          return <AddressPanel key={incomplete.url} centre={incomplete} onSaved={centres.reload} />;
        }}
      </AsyncContent>
    </PageLayout>
  );
}

function GatewayChoice({ feeds }: { readonly feeds: readonly Feed[] }) {
  const gateways = useApi(gatewaysApi.list);
  return (
    <AsyncContent from={gateways}>
      {({ items }) => {
        const id = findFeedGateway(items)?.id;
        const add = () => issueToken(nextFeedGatewayId(items)).finally(gateways.reload);
        if (id !== undefined) return <Steps key={id} id={id} feeds={feeds} onAdd={add} />;
        return <AddGateway onAdd={add} />;
      }}
    </AsyncContent>
  );
}

function AddGateway({ onAdd }: { readonly onAdd: () => Promise<void> }) {
  return (
    <Form onSubmit={onAdd}>
      <button class="btn main">{connectTexts.value.addGateway}</button>
    </Form>
  );
}

interface StepsProps {
  readonly id: string;
  readonly feeds: readonly Feed[];
  readonly onAdd: () => Promise<void>;
}

function Steps({ id, feeds, onAdd }: StepsProps) {
  const t = connectTexts.value;
  const details = useApi(gatewaysApi.get, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  return (
    <AsyncContent from={details}>
      {(gateway) => {
        if (gateway.state === 'revoked') return <AddGateway onAdd={onAdd} />;
        const progress = assessFeedGateway(gateway, feeds);
        if (progress.others.length > 0) {
          return (
            <section class="panel" aria-label={t.notOnlyPlan}>
              <div class="body">
                <h2>{t.notOnlyPlan}</h2>
                <p role="alert">{t.hasOthers(id, progress.others)}</p>
                <p>{t.oldStays}</p>
                <AddGateway onAdd={onAdd} />
                <a class="link" href={`/gateways/${id}`}>
                  {t.openGateway(id)}
                </a>
              </div>
            </section>
          );
        }
        return (
          <>
            <CommandPanel gateway={gateway} feeds={feeds} />
            <StationsPanel gateway={gateway} progress={progress} />
            <TrustPanel gateway={gateway} feeds={feeds} progress={progress} onChange={details.reload} />
          </>
        );
      }}
    </AsyncContent>
  );
}
