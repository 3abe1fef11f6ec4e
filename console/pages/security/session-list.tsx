import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { Table } from '../../components/layout.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { revokeAccountSessions } from './anomalies-panel.tsx';
import { formatCountry } from './describe-anomaly.ts';

const REFRESH_INTERVAL_MS = 15_000;

export function SessionList() {
  const t = texts.value.security;
  const loaded = useApi(securityApi.listSessions, { intervalMs: REFRESH_INTERVAL_MS });
  return (
    <AsyncContent from={loaded}>
      {({ items }) => (
        <Table class="cards labelled inline" columns={[t.who, t.from, t.signedInColumn, t.lastUsed, null]}>
          {items.map(({ id, handle, client, address, country, created_at: createdAt, used_at: usedAt }) => (
            <tr key={id}>
              <td>
                {handle} <span class="soft">{t[client]}</span>
              </td>
              <td>
                <span class="mono">{address ?? t.unknownLocation}</span>{' '}
                {country !== null && formatCountry(country, userLocale.value.locale)}
              </td>
              <td data-label={t.signedInColumn}>
                <DateTime at={createdAt} />
              </td>
              <td data-label={t.lastUsed}>
                <DateTime at={usedAt} />
              </td>
              <td class="num">
                <button class="btn" onClick={() => void revokeAccountSessions(handle).then(loaded.reload)}>
                  {t.signOutEverywhere}
                </button>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </AsyncContent>
  );
}
