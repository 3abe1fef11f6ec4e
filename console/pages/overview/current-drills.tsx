import { DateTime } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { ListRow } from '../../components/layout.tsx';
import { useCurrentAndNextDrill } from '../../components/use-drills.ts';
import { texts } from '../../i18n/texts.ts';

export function CurrentDrills({ showsNext }: { readonly showsNext: boolean }) {
  const t = texts.value;
  const { running = [], next: planned = null } = useCurrentAndNextDrill() ?? {};
  const next = showsNext ? planned : null;
  if (running.length === 0 && next === null) return null;
  return (
    <ul class="panel">
      {running.map(({ id, name, answered, people, starts_at: startsAt }) => (
        <li key={id} class="row exercise striped">
          <Icon name="severe-o" />
          <div>
            <h3>
              <span class="status status-exercise">{t.status.Exercise}</span> <a href={`/drills/${id}`}>{name}</a>
            </h3>
            <p>{t.drills.responded(answered, people)}</p>
          </div>
          <DateTime at={startsAt} />
        </li>
      ))}
      {next !== null && (
        <ListRow
          icon="clock"
          title={t.drills.next}
          description={<a href={`/drills/${next.id}`}>{t.drills.by(next.people, next.channels)}</a>}
        >
          <DateTime at={next.starts_at} />
        </ListRow>
      )}
    </ul>
  );
}
