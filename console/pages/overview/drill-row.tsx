import type { Drill } from '../../../contracts/api/drills.ts';
import { now } from '../../api/clock.ts';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';

/** A list row for a running drill. */
export function DrillRow({ drill }: { readonly drill: Drill }) {
  const t = texts.value;
  const { id, name, answered, people, starts_at: startsAt } = drill;
  return (
    <li class="row exercise striped">
      <Icon name="severe-o" />
      <div>
        <h3>
          <span class="status status-exercise">{t.status.Exercise}</span> <a href={`/drills/${id}`}>{name}</a>
        </h3>
        <p>{t.drills.answered(answered, people)}</p>
      </div>
      <time dateTime={startsAt}>{formatDateTime(Date.parse(startsAt), reader.value, now.value)}</time>
    </li>
  );
}
