import { auditSchema, type AuditEntry } from '../../../contracts/api/audit.ts';
import type { AuditProof } from '../../../contracts/api/security.ts';
import { ask, withQuery } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatMoment } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { differencesOf } from '../rule/definition.ts';
import { isChange, pageOf, thingOf, wordOf } from './change-words.ts';

const ASKED = 100;
const SHOWN = 10;
const MOST_MEMBERS = 4;

/** The newest changes; all of them are on a page of their own. */
export function Changes({ proof }: { readonly proof: AuditProof | null }) {
  const t = texts.value.security;
  const path = withQuery('/v1/audit', { limit: ASKED });
  const entries = useResource('changes', (signal) => ask(auditSchema, path, { signal })).data.value;
  return (
    <section class="panel" aria-labelledby="changes">
      <header>
        <h2 id="changes">{t.changes}</h2>
        <span class="end">
          <a href="/security/audit">{t.allChanges}</a>
        </span>
      </header>
      <ol>
        {entries?.items
          .filter(isChange)
          .slice(0, SHOWN)
          .map((entry) => (
            <Change key={entry.seq} entry={entry} />
          ))}
      </ol>
      {proof !== null && <Proof proof={proof} />}
    </section>
  );
}

function Change({ entry }: { readonly entry: AuditEntry }) {
  const t = texts.value.security;
  const { at, actor, subject, before, after } = entry;
  const page = pageOf(subject);
  return (
    <li class="change">
      <time dateTime={at}>{formatMoment(Date.parse(at), reader.value, now.value)}</time>
      <span class="who">{actor.replace(/^operator:/, '')}</span>
      <div>
        {thingOf(subject, t.things)}
        {after === null && <span class="soft"> {t.gone}</span>}
        <span class="diff">
          {differencesOf(before ?? {}, after ?? {})
            .slice(0, MOST_MEMBERS)
            .map(({ path: name, before: was, after: is }) => (
              <span key={name}>
                {name.replaceAll('/', ' ').replaceAll('_', ' ')} {isSaid(was) && <del>{wordOf(was)}</del>}{' '}
                {isSaid(is) && <ins>{wordOf(is)}</ins>}
              </span>
            ))}
        </span>
      </div>
      {page !== undefined && <a href={page}>{t.open}</a>}
    </li>
  );
}

const isSaid = (value: unknown): boolean => value !== undefined && value !== null;

/** Whether entries were altered, taken out or put in. */
function Proof({ proof: { entries, proved_at: provedAt, broken } }: { readonly proof: AuditProof }) {
  const t = texts.value.security;
  const at = formatMoment(Date.parse(provedAt), reader.value, now.value);
  const count = formatNumber(entries, reader.value.locale);
  return (
    <p class={broken === null ? 'chain' : 'chain broken'}>
      <Icon name={broken === null ? 'check' : 'cross'} />
      <span>{broken === null ? t.whole(count, at) : t.altered(broken.seq, at)}</span>
    </p>
  );
}
