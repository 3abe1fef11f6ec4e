import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { PageLayout, Table } from '../../components/layout.tsx';
import { formatDateTime } from '../../format/times.ts';
import { LoadFailure } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { revokeAccountSessions } from '../security/anomalies-panel.tsx';
import { formatCountry } from '../security/describe-anomaly.ts';

const REFRESH_INTERVAL_MS = 15_000;

export function SessionsPage() {
  const t = texts.value.security;
  const localeSettings = userLocale.value;
  const loaded = useApi(securityApi.listSessions, { intervalMs: REFRESH_INTERVAL_MS });
  const found = loaded.data.value?.items;
  return (
    <PageLayout title={t.sessions}>
      <section class="panel" aria-label={t.sessions}>
        {found === undefined ? (
          loaded.error.value !== undefined && <LoadFailure error={loaded.error.value} reload={loaded.reload} />
        ) : (
          <Table class="cards" columns={[t.who, t.from, t.signedInColumn, t.lastUsed, null]}>
            {found.map(({ id, handle, client, address, country, created_at: createdAt, used_at: usedAt }) => (
              <tr key={id}>
                <td>
                  {handle} <span class="soft">{t[client]}</span>
                </td>
                <td>
                  <span class="mono small">{address ?? t.unknownLocation}</span>{' '}
                  {country !== null && formatCountry(country, localeSettings.locale)}
                </td>
                <td>{formatDateTime(Date.parse(createdAt), localeSettings, now.value)}</td>
                <td>{formatDateTime(Date.parse(usedAt), localeSettings, now.value)}</td>
                <td class="num">
                  <button class="btn" onClick={() => void revokeAccountSessions(handle).then(loaded.reload)}>
                    {t.signOutEverywhere}
                  </button>
                </td>
              </tr>
            ))}
          </Table>
        )}
      </section>
    </PageLayout>
  );
}
