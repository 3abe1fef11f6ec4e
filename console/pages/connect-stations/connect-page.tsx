import type { DataCentre } from '../../../contracts/api/data-centres.ts';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { GatewayDetails } from '../../../contracts/api/gateways.ts';
import { GATEWAY_SYNC_INTERVAL_S } from '../../../contracts/protocol/gateway.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { Form } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { connectTexts } from '../../i18n/connect-stations.ts';
import { hasOnlyFeeds } from '../gateways/gateway-status.tsx';
import { AddressPanel } from './address-panel.tsx';
import { CommandPanel } from './command-panel.tsx';
import { assessFeedGateway, findConnectedFeeds, findFeedGateway, nextFeedGatewayId } from './feed-gateway.ts';
import { readFeeds, withFeeds, type Feed } from './feeds.ts';
import { issueToken } from './prepare-gateway.ts';
import { loadRetiredStations, type RetiredStations } from './retired-stations.ts';
import { StationsPanel } from './stations-panel.tsx';
import { TrustPanel } from './trust-panel.tsx';
import { UntickedPanel } from './unticked-panel.tsx';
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
          const incomplete = feeds.find(({ centre }) => centre.seedlink === null)?.centre;
          if (incomplete === undefined) return <GatewayChoice feeds={feeds} centres={items} />;
          return <AddressPanel key={incomplete.url} centre={incomplete} onSaved={centres.reload} />;
        }}
      </AsyncContent>
    </PageLayout>
  );
}

interface Choice {
  /** The link's feeds. Without any, the page shows those that are already connected. */
  readonly feeds: readonly Feed[];
  readonly centres: readonly DataCentre[];
}

function NoStations() {
  const t = connectTexts.value;
  return <EmptyState title={t.noStations} hint={t.noStationsHint} />;
}

function GatewayChoice({ feeds, centres }: Choice) {
  const gateways = useApi(gatewaysApi.list);
  return (
    <AsyncContent from={gateways}>
      {({ items }) => {
        const id = findFeedGateway(items)?.id;
        const add = () => issueToken(nextFeedGatewayId(items)).finally(gateways.reload);
        if (id !== undefined) return <FeedGateway key={id} id={id} feeds={feeds} centres={centres} onAdd={add} />;
        return feeds.length > 0 ? <AddGateway onAdd={add} /> : <NoStations />;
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

interface FeedGatewayProps extends Choice {
  readonly id: string;
  readonly onAdd: () => Promise<void>;
}

function FeedGateway({ id, feeds, centres, onAdd }: FeedGatewayProps) {
  // Loaded together, so that a station that has just been retired does not appear as found.
  const details = useResource(
    id,
    (signal) => Promise.all([callApi(gatewaysApi.get, { params: { id }, signal }), loadRetiredStations(signal)]),
    REFRESH_INTERVAL_MS,
  );
  return (
    <AsyncContent from={details}>
      {([gateway, retired]) => {
        const shown = feeds.length > 0 ? feeds : findConnectedFeeds(gateway, centres);
        if (shown.length === 0) return <NoStations />;
        if (gateway.state === 'revoked') return <AddGateway onAdd={onAdd} />;
        return <Steps gateway={gateway} feeds={shown} retired={retired} onAdd={onAdd} onChange={details.reload} />;
      }}
    </AsyncContent>
  );
}

interface StepsProps {
  readonly gateway: GatewayDetails;
  readonly feeds: readonly Feed[];
  readonly retired: RetiredStations;
  readonly onAdd: () => Promise<void>;
  readonly onChange: () => void;
}

function Steps({ gateway, feeds, retired, onAdd, onChange }: StepsProps) {
  const t = connectTexts.value;
  const progress = assessFeedGateway(gateway, feeds, retired);
  const { others, unticked } = progress;
  if (others.length + unticked.length === 0) {
    return (
      <>
        <CommandPanel gateway={gateway} feeds={feeds} />
        <StationsPanel gateway={gateway} progress={progress} retired={retired} />
        <TrustPanel gateway={gateway} feeds={feeds} progress={progress} onChange={onChange} />
      </>
    );
  }
  // A restart with the plan's command drops a feed that no station needs any more.
  const needsRestart = unticked.length === 0 && hasOnlyFeeds(gateway);
  return (
    <>
      {unticked.length > 0 && <UntickedPanel stations={unticked} />}
      {others.length > 0 && (
        <section class="panel" aria-label={t.notOnlyPlan}>
          <div class="body">
            <h2>{t.notOnlyPlan}</h2>
            <p role="alert">{t.hasOthers(gateway.id, others)}</p>
            <p>{t.oldStays}</p>
            <AddGateway onAdd={onAdd} />
            <a class="link" href={`/gateways/${gateway.id}`}>
              {t.openGateway(gateway.id)}
            </a>
          </div>
        </section>
      )}
      {needsRestart && <CommandPanel gateway={gateway} feeds={feeds} />}
    </>
  );
}
