import { now } from '../../api/clock.ts';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { useDrills } from '../../components/use-drills.ts';
import { reader, texts } from '../../i18n/texts.ts';

/** Shows the next planned drill, or a link to plan one. */
export function NextDrillPanel() {
  const t = texts.value.drills;
  const drills = useDrills();
  if (drills === undefined) return null;
  const { next } = drills;
  return (
    <section class="panel" aria-labelledby="next">
      <header>
        <h2 id="next">{t.next}</h2>
      </header>
      <div class="row">
        <Icon name="clock" />
        <div>
          <h3>{next === null ? t.noNext : formatDateTime(Date.parse(next.starts_at), reader.value, now.value)}</h3>
          {next !== null && <p>{t.by(next.people, next.channels)}</p>}
        </div>
        <a class="act" href={next === null ? '/drills#start' : `/drills/${next.id}`}>
          {next === null ? t.plan : t.change}
        </a>
      </div>
    </section>
  );
}
