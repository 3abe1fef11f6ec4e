import { z } from 'zod';
import { sessionsSchema } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { signOut } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { roundDuration } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';

const EVERY_MS = 15_000;

export function SessionPanel() {
  const t = texts.value;
  const sessions = useResource('sessions', (signal) => callApi(sessionsSchema, '/v1/sessions', { signal }), EVERY_MS);
  const end = async (id: string): Promise<void> => {
    await callApi(z.unknown(), `/v1/sessions/${id}`, { method: 'DELETE' }).catch(showErrorToast);
    sessions.reload();
  };
  const endAll = async (): Promise<void> => {
    try {
      await callApi(z.unknown(), '/v1/sessions', { method: 'DELETE' });
      await signOut();
    } catch (error) {
      showErrorToast(error);
    }
  };
  return (
    <section class="panel" aria-labelledby="sessions">
      <header>
        <h2 id="sessions">{t.people.sessions}</h2>
        <span class="end">
          <button class="btn" onClick={() => void endAll()}>
            {t.people.everywhereOut}
          </button>
        </span>
      </header>
      <ul>
        {sessions.data.value?.items.map(({ id, client, address, used_at: usedAt, is_current: isCurrent }) => (
          <li key={id} class="row">
            <Icon name={client === 'browser' ? 'device' : 'list'} />
            <div>
              <h3>{t.people[client]}</h3>
              <p>
                {[address, t.ago(roundDuration((now.value - Date.parse(usedAt)) / 1000))].filter(Boolean).join(', ')}
              </p>
            </div>
            {isCurrent ? (
              <span class="aside">{t.people.here}</span>
            ) : (
              <button class="link act" onClick={() => void end(id)}>
                {t.people.signOut}
              </button>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
