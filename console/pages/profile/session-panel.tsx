import { z } from 'zod';
import { sessionsSchema } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { signOut } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast, withErrorToast } from '../../app/toast.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { roundDuration } from '../../format/times.ts';
import { texts } from '../../i18n/texts.ts';

const REFRESH_INTERVAL_MS = 15_000;

export function SessionPanel() {
  const t = texts.value;
  const sessions = useApi(sessionsSchema, '/v1/sessions', REFRESH_INTERVAL_MS);
  const end = async (id: string): Promise<void> => {
    await callApi(z.unknown(), `/v1/sessions/${id}`, { method: 'DELETE' }).catch(showErrorToast);
    sessions.reload();
  };
  const endAll = withErrorToast(async () => {
    await callApi(z.unknown(), '/v1/sessions', { method: 'DELETE' });
    await signOut();
  });
  return (
    <Panel
      id="sessions"
      title={t.people.sessions}
      aside={
        <button class="btn" onClick={() => void endAll()}>
          {t.people.signOutEverywhere}
        </button>
      }
    >
      <ul>
        {sessions.data.value?.items.map(({ id, client, address, used_at: usedAt, is_current: isCurrent }) => (
          <ListRow
            key={id}
            icon={client === 'browser' ? 'device' : 'list'}
            title={t.people[client]}
            description={[address, t.ago(roundDuration((now.value - Date.parse(usedAt)) / 1000))]
              .filter(Boolean)
              .join(', ')}
          >
            {isCurrent ? (
              <span class="aside">{t.people.currentSession}</span>
            ) : (
              <button class="link act" onClick={() => void end(id)}>
                {t.people.signOut}
              </button>
            )}
          </ListRow>
        ))}
      </ul>
    </Panel>
  );
}
