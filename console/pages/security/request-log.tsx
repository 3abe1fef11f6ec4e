import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { LoggedRequest } from '../../../contracts/api/security.ts';
import { fetchApiText } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { updateQueryParams } from '../../app/router.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { downloadFile } from '../../components/files.ts';
import { Table } from '../../components/layout.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { formatNumber } from '../../format/measures.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatCountry } from './describe-anomaly.ts';
import { actorParam, FIRST_LOG_PAGE, LOG_PAGE_SIZE, LogFilter, OlderButton, queryParam } from './log-controls.tsx';

const FILTERS = ['address', 'who', 'route', 'country'] as const;
const OUTCOMES = ['all', 'refused', 'failed-sign-ins'] as const;

export function RequestLog() {
  const t = texts.value.security;
  const only = OUTCOMES.find((each) => each === queryParam('only')) ?? 'all';
  const query = {
    ...Object.fromEntries(FILTERS.map((name) => [name, queryParam(name)])),
    who: actorParam('who'),
    only: only === 'all' ? undefined : only,
  };
  const loaded = useApi(securityApi.listRequests, {
    query: { ...query, after: queryParam('after'), limit: LOG_PAGE_SIZE },
  });
  const exportCsv = withErrorToast(async () => {
    downloadFile('requests.csv', 'text/csv', await fetchApiText(securityApi.exportRequests, { query }));
  });
  return (
    <>
      <div class="toolbar body" role="search">
        {FILTERS.map((name) => (
          <LogFilter key={name} name={name} label={t.filters[name]} />
        ))}
        <SegmentedControl
          label={t.refused}
          value={only}
          choices={OUTCOMES.map((value) => ({ value, text: t.outcomeFilter[value] }))}
          onChange={(value) => updateQueryParams({ ...FIRST_LOG_PAGE, only: value === 'all' ? undefined : value })}
        />
        <button class="btn" onClick={() => void exportCsv()}>
          {t.export}
        </button>
        <span class="small soft">{t.requestsHint}</span>
      </div>
      <AsyncList from={loaded} empty={<EmptyState title={t.none} />}>
        {(requests) => (
          <Table class="cards inline" columns={[t.when, t.from, t.who, t.request, [t.status, 'num']]}>
            {requests.map((request, index) => (
              <RequestRow key={`${request.at} ${index}`} request={request} />
            ))}
          </Table>
        )}
      </AsyncList>
      <OlderButton param="after" next={loaded.current()?.next} />
    </>
  );
}

function RequestRow({ request }: { readonly request: LoggedRequest }) {
  const t = texts.value.security;
  const localeSettings = userLocale.value;
  const { at, address: from, country, city, who, tried, method, route, probe, status, times } = request;
  const place =
    country === null
      ? ''
      : [city, formatCountry(country, localeSettings.locale)].filter((part) => part !== null).join(', ');
  return (
    <tr>
      <td>
        <DateTime at={at} />
      </td>
      <td>
        <span class="mono">{from ?? t.unknownLocation}</span> <small>{place}</small>
      </td>
      <td>
        {request.token_name ??
          who?.replace(/^operator:/, '') ??
          (tried === null || tried === '' ? '' : t.attemptedUsernames(tried))}
      </td>
      <td>
        <span class="mono">{route === null ? t.unknownPath : `${method} ${route}`}</span>{' '}
        {probe !== null && <small>{probe}</small>}
      </td>
      <td class="num">
        {status} {times > 1 && <small>{t.repeatCount(formatNumber(times, localeSettings.locale))}</small>}
      </td>
    </tr>
  );
}
