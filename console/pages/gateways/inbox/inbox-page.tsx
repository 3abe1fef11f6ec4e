import { gatewaysApi } from '../../../../contracts/api/endpoints/gateways.ts';
import { useApi } from '../../../api/use-api.ts';
import { currentUrl } from '../../../app/router.ts';
import { EmptyState, LoadingPage } from '../../../components/async-content.tsx';
import { PageLayout } from '../../../components/layout.tsx';
import { SearchFilter } from '../../../components/search.tsx';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { texts } from '../../../i18n/texts.ts';
import { ExampleRequest } from '../example-request.tsx';
import { filterText, needsFilter } from '../text-filter.ts';
import { countWaiting, Inbox, useNewSensors } from './inbox.tsx';
import '../gateways.css';

export function InboxPage() {
  const t = gatewayTexts.value;
  const gateway = currentUrl.value.searchParams.get('gateway') ?? undefined;
  const sensors = useNewSensors(gateway);
  const listed = useApi(gatewaysApi.list).data.value?.items;
  const items = sensors.data.value?.items;
  if (items === undefined) return <LoadingPage error={sensors.error.value} reload={sensors.reload} />;
  const gateways = listed?.filter(({ state }) => state === 'online' || state === 'offline') ?? [];
  const waiting = countWaiting(sensors.data.value);
  const empty = (
    <section class="panel" aria-label={t.inbox.title}>
      <EmptyState title={filterText() === '' ? t.inbox.none : t.inbox.noMatches} hint={t.inbox.noneHint}>
        {listed !== undefined && (
          <a class="btn" href={gateways.length === 0 ? '/gateways' : '/devices'}>
            {gateways.length === 0 ? t.add : texts.value.devices.showAll}
          </a>
        )}
      </EmptyState>
    </section>
  );
  return (
    <PageLayout
      title={waiting === 0 ? t.inbox.title : t.inbox.waiting(waiting)}
      class="gateways"
      header={waiting > 0 && <span class="soft">{t.inbox.hint}</span>}
    >
      {gateway !== undefined && (
        <p class="soft">
          {t.inbox.onlyOf(gateway)}{' '}
          <a class="link" href="/new-sensors">
            {t.inbox.showAll}
          </a>
        </p>
      )}
      {needsFilter(items.length) && <SearchFilter text={filterText()} label={t.inbox.filter} hint={t.inbox.filter} />}
      <Inbox from={sensors} empty={empty} />
      <ExampleRequest gateways={gateways} isOpen={items.length === 0} />
      {gateways.length > 0 && (
        <p class="small soft">
          {t.inbox.missing}{' '}
          {gateways.map(({ id }) => (
            <a key={id} class="link value" href={`/gateways/${id}`}>
              {id}
            </a>
          ))}
        </p>
      )}
    </PageLayout>
  );
}
