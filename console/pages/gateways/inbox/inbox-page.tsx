import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../../contracts/api/endpoints/gateways.ts';
import { useApi } from '../../../api/use-api.ts';
import { EmptyState, LoadingPage } from '../../../components/async-content.tsx';
import { PageLayout } from '../../../components/layout.tsx';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { texts } from '../../../i18n/texts.ts';
import { ExampleRequest } from '../example-request.tsx';
import { matcherOf, SensorFilter } from '../sensor-filter.tsx';
import { countWaiting, Inbox, useNewSensors } from './inbox.tsx';
import '../gateways.css';

const MIN_SENSORS_TO_FILTER = 16;

export function InboxPage() {
  const t = gatewayTexts.value;
  const sensors = useNewSensors();
  const listed = useApi(gatewaysApi.list).data.value?.items;
  const [filter, setFilter] = useState('');
  const items = sensors.data.value?.items;
  if (items === undefined) return <LoadingPage error={sensors.error.value} reload={sensors.reload} />;
  const gateways = listed?.filter(({ state }) => state === 'online' || state === 'offline') ?? [];
  const waiting = countWaiting(sensors.data.value);
  const matches = matcherOf(filter);
  const empty = (
    <section class="panel" aria-label={t.inbox.title}>
      <EmptyState title={filter === '' ? t.inbox.none : t.inbox.noMatches} hint={t.inbox.noneHint}>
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
      {(items.length >= MIN_SENSORS_TO_FILTER || filter !== '') && (
        <SensorFilter label={t.inbox.filter} value={filter} onChange={setFilter} />
      )}
      <Inbox
        from={sensors}
        matches={({ sensor, name, source, product, gateway }) => matches(sensor, name, source, product, gateway)}
        empty={empty}
      />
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
