import type { Participant } from '../../../contracts/api/drills.ts';
import { formatNumber } from '../../format/measures.ts';
import { spanOf } from '../../format/times.ts';
import { reader, texts } from '../../i18n/texts.ts';
import { groupAnswers, type AnswerGroup } from './answer-figures.ts';

/** Which channel and which zone is the weak one. */
export function AnswerTables({ participants }: { readonly participants: readonly Participant[] }) {
  const t = texts.value.drills;
  const channels = groupAnswers(participants, ({ channel }) => (channel === null ? [] : [channel.name]));
  // Who is everywhere says nothing of a place.
  const zones = groupAnswers(participants, ({ zones: own }) => own?.map(({ name }) => name) ?? []);
  return (
    <>
      {channels.length > 0 && <Groups id="by-channel" title={t.byChannel} what={t.channel} groups={channels} />}
      {zones.length > 0 && <Groups id="by-zone" title={t.byZone} what={t.zone} groups={zones} />}
    </>
  );
}

interface GroupsProps {
  readonly id: string;
  readonly title: string;
  readonly what: string;
  readonly groups: readonly AnswerGroup[];
}

function Groups({ id, title, what, groups }: GroupsProps) {
  const t = texts.value;
  const { locale } = reader.value;
  return (
    <section class="panel" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
      </header>
      <table class="table">
        <thead>
          <tr>
            <th>{what}</th>
            <th class="num">{t.drills.answers}</th>
            <th class="num">{t.told.half}</th>
          </tr>
        </thead>
        <tbody>
          {groups.map(({ name, people, answered, halfS }) => (
            <tr key={name}>
              <td>{name}</td>
              <td class={`num${answered < people ? ' missing' : ''}`}>
                {t.told.of(formatNumber(answered, locale), formatNumber(people, locale))}
              </td>
              <td class="num">{halfS === undefined ? '–' : t.span(spanOf(halfS))}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
