import { useEffect } from 'preact/hooks';
import { drillReportSchema, drillsSchema, type Drill } from '../../../contracts/api/drills.ts';
import { channelsSchema } from '../../../contracts/api/notifications.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { reader, texts, type Texts } from '../../i18n/texts.ts';
import { isDrillCancelled } from './drill-cancelled.ts';
import './drills.css';

const EVERY_MS = 10_000;

/** Lists past and planned drills, with a form to start one. */
export function DrillsPage() {
  const t = texts.value.drills;
  const drills = useResource('drills', (signal) => callApi(drillsSchema, '/v1/drills', { signal }), EVERY_MS);
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  return (
    <main id="main" class="drill" tabIndex={-1}>
      <div class="page">
        <header class="page-head">
          <h1>{t.title}</h1>
        </header>
        <div class="cols">
          <section class="panel" aria-labelledby="all-drills">
            <header>
              <h2 id="all-drills">{t.list}</h2>
            </header>
            <AsyncList from={drills} empty={<EmptyState title={t.none} hint={t.startHint} />}>
              {(known) => (
                <ul>
                  {known.map((drill) => (
                    <li key={drill.id} class="row">
                      <Icon name={drill.state === 'planned' ? 'clock' : 'severe-o'} />
                      <div>
                        <h3>
                          <a href={`/drills/${drill.id}`}>{drill.name}</a>
                        </h3>
                        <p>{outcomeOf(drill, t)}</p>
                      </div>
                      <time dateTime={drill.starts_at}>
                        {formatDateTime(Date.parse(drill.starts_at), reader.value, now.value)}
                      </time>
                    </li>
                  ))}
                </ul>
              )}
            </AsyncList>
          </section>
          <StartDrill />
        </div>
      </div>
    </main>
  );
}

function outcomeOf(drill: Drill, t: Texts['drills']): string {
  if (drill.state === 'planned') return t.by(drill.people, drill.channels);
  return isDrillCancelled(drill) ? t.calledOff : t.answered(drill.answered, drill.people);
}

function StartDrill() {
  const t = texts.value.drills;
  const channels = useResource('channels', (signal) => callApi(channelsSchema, '/v1/channels?limit=2000', { signal }));
  const start = async (form: HTMLFormElement): Promise<void> => {
    const given = new FormData(form);
    const text = (name: string): string => {
      const value = given.get(name);
      return typeof value === 'string' ? value.trim() : '';
    };
    const people = text('people')
      .split(/[\s,]+/)
      .filter(Boolean);
    const body = {
      name: text('name'),
      to: { people, roles: people.length === 0 ? ['operator'] : [] },
      channels:
        channels.data.value?.items.filter(({ kind }) => kind === 'email' || kind === 'push').map(({ id }) => id) ?? [],
      time_zone: reader.value.timeZone,
      ...(text('at') !== '' && { at: text('at') }),
      at_night: given.has('at_night'),
    };
    try {
      const { id } = await callApi(drillReportSchema, '/v1/drills', { method: 'POST', body });
      navigate(`/drills/${id}`);
    } catch (error) {
      showErrorToast(error);
    }
  };
  return (
    <section class="panel" id="start" aria-labelledby="start-title">
      <header>
        <h2 id="start-title">{t.start}</h2>
      </header>
      <form
        class="body start"
        onSubmit={(event) => {
          event.preventDefault();
          void start(event.currentTarget);
        }}
      >
        <p class="soft">{t.startHint}</p>
        <label class="field">
          {t.name} <input class="input" name="name" required maxLength={100} defaultValue={t.monthly} />
        </label>
        <label class="field">
          {t.people}{' '}
          <input class="input" name="people" defaultValue={currentUrl.value.searchParams.get('people') ?? ''} />
          <small>{t.peopleHint}</small>
        </label>
        <label class="field">
          {t.when} <input class="input" name="at" type="datetime-local" />
          <small>{t.whenHint}</small>
        </label>
        <label>
          <input type="checkbox" name="at_night" /> {t.atNight}
        </label>
        <button class="btn main">{t.send}</button>
      </form>
    </section>
  );
}
