import { useEffect } from 'preact/hooks';
import { openSessionsSchema } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatDateTime } from '../../format/times.ts';
import { LoadFailure } from '../../components/load-failure.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { signOutEverywhere } from '../security/anomalies-panel.tsx';
import { formatCountry } from '../security/describe-anomaly.ts';

const EVERY_MS = 15_000;

/** Lists the active sessions of all accounts with their IP addresses. */
export function SessionsPage() {
  const t = texts.value.security;
  const read = reader.value;
  const loaded = useResource(
    'open-sessions',
    (signal) => callApi(openSessionsSchema, '/v1/security/sessions', { signal }),
    EVERY_MS,
  );
  useEffect(() => {
    document.title = `${t.sessions} · Telltale`;
  }, [t]);
  const found = loaded.data.value?.items;
  return (
    <main id="main" class="page" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.sessions}</h1>
      </header>
      <section class="panel" aria-label={t.sessions}>
        {found === undefined ? (
          loaded.error.value !== undefined && <LoadFailure error={loaded.error.value} reload={loaded.reload} />
        ) : (
          <table class="table cards">
            <thead>
              <tr>
                <th>{t.who}</th>
                <th>{t.from}</th>
                <th>{t.since}</th>
                <th>{t.used}</th>
                <td />
              </tr>
            </thead>
            <tbody>
              {found.map(({ id, handle, client, address, country, created_at: createdAt, used_at: usedAt }) => (
                <tr key={id}>
                  <td>
                    {handle} <span class="soft">{t[client]}</span>
                  </td>
                  <td>
                    <span class="mono small">{address ?? t.unknownPlace}</span>{' '}
                    {country !== null && formatCountry(country, read.locale)}
                  </td>
                  <td>{formatDateTime(Date.parse(createdAt), read, now.value)}</td>
                  <td>{formatDateTime(Date.parse(usedAt), read, now.value)}</td>
                  <td class="num">
                    <button class="btn" onClick={() => void signOutEverywhere(handle).then(loaded.reload)}>
                      {t.out}
                    </button>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </section>
    </main>
  );
}
