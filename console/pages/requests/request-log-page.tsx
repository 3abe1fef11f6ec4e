import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { LoggedRequest } from '../../../contracts/api/security.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { DateTime } from '../../components/badges.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { LoadFailure } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatCountry } from '../security/describe-anomaly.ts';
import { downloadRequestLogCsv } from './export-requests.ts';
import './requests.css';

const PAGE_SIZE = 100;
const FILTERS = ['address', 'who', 'route', 'country'] as const;
const ONLY = ['all', 'refused', 'failed-sign-ins'] as const;

export function RequestLogPage() {
  const t = texts.value.security;
  const query = currentUrl.value.searchParams;
  const only = ONLY.find((each) => each === query.get('only')) ?? 'all';
  const choice = {
    ...Object.fromEntries(FILTERS.map((name) => [name, query.get(name) ?? undefined])),
    only: only === 'all' ? undefined : only,
  };
  const loaded = useApi(securityApi.listRequests, {
    query: { ...choice, after: query.get('after') ?? undefined, limit: PAGE_SIZE },
  });
  const found = loaded.data.value;
  return (
    <PageLayout
      class="requests"
      title={t.requests}
      header={
        <>
          <span class="soft">{t.requestsHint}</span>
          <div class="end">
            <button class="btn" onClick={() => void downloadRequestLogCsv(choice).catch(showErrorToast)}>
              {t.export}
            </button>
          </div>
        </>
      }
    >
      <div class="toolbar" role="search">
        {FILTERS.map((name) => (
          <input
            key={name}
            class="input"
            aria-label={t.filters[name]}
            placeholder={t.filters[name]}
            defaultValue={query.get(name) ?? ''}
            onChange={(event) => updateQueryParams({ [name]: event.currentTarget.value.trim(), after: undefined })}
          />
        ))}
        <SegmentedControl
          label={t.refused}
          value={only}
          choices={ONLY.map((value) => ({ value, text: t.outcomeFilter[value] }))}
          onChange={(value) => updateQueryParams({ only: value === 'all' ? undefined : value, after: undefined })}
        />
      </div>
      <section class="panel" aria-label={t.requests}>
        {found === undefined ? (
          loaded.error.value !== undefined && <LoadFailure error={loaded.error.value} reload={loaded.reload} />
        ) : found.items.length === 0 ? (
          <div class="empty">
            <h2>{t.none}</h2>
          </div>
        ) : (
          <Table class="cards" columns={[t.when, t.from, t.who, t.request, [t.status, 'num']]}>
            {found.items.map((request, index) => (
              <RequestRow key={`${request.at} ${index}`} request={request} />
            ))}
          </Table>
        )}
      </section>
      {typeof found?.next === 'string' && (
        <button class="btn" onClick={() => updateQueryParams({ after: found.next ?? undefined })}>
          {t.older}
        </button>
      )}
    </PageLayout>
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
