import type { AuditEntry } from '../../../contracts/api/audit.ts';
import { auditApi } from '../../../contracts/api/endpoints/security.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { DateTime } from '../../components/badges.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { texts } from '../../i18n/texts.ts';
import { ChangedFields } from '../security/changed-fields.tsx';
import { formatAuditAction, listAuditChanges } from '../security/describe-change.ts';
import './audit.css';

const PAGE_SIZE = 100;
const FILTERS = ['actor', 'subject'] as const;

export function AuditPage() {
  const t = texts.value.audit;
  const query = currentUrl.value.searchParams;
  const [actor, subject] = FILTERS.map((filter) => query.get(filter) ?? undefined);
  const before = query.get('before') ?? undefined;
  const entries = useApi(auditApi.list, { query: { actor, subject, after: before, limit: PAGE_SIZE } });
  const found = entries.data.value;
  return (
    <PageLayout class="audit" title={t.title} header={<span class="soft">{t.hint}</span>}>
      <div class="toolbar" role="search">
        {FILTERS.map((filter) => (
          <input
            key={filter}
            class="input"
            aria-label={t[filter]}
            placeholder={t[filter]}
            defaultValue={query.get(filter) ?? ''}
            onChange={(event) => updateQueryParams({ [filter]: event.currentTarget.value.trim(), before: undefined })}
          />
        ))}
      </div>
      <section class="panel" aria-label={t.title}>
        <AsyncList from={entries} empty={<EmptyState title={t.none} />}>
          {(items) => (
            <ol>
              {items.map((entry) => (
                <Entry key={entry.seq} entry={entry} />
              ))}
            </ol>
          )}
        </AsyncList>
      </section>
      {typeof found?.next === 'string' && (
        <button class="btn" onClick={() => updateQueryParams({ before: found.next ?? undefined })}>
          {t.older}
        </button>
      )}
    </PageLayout>
  );
}

function Entry({ entry }: { readonly entry: AuditEntry }) {
  const { at, actor, via, from, action, subject } = entry;
  const t = texts.value;
  const page = pageOf(subject);
  const changes = listAuditChanges(
    entry,
    { allZones: t.people.allZones, concealed: t.security.concealed },
    formatValue,
  );
  return (
    <li class="entry">
      <DateTime at={at} />
      <b>{entry.token_name ?? actor.replace(/^operator:/, '')}</b>
      <div>
        {page === undefined ? subject : <a href={page}>{subject}</a>}: {formatAuditAction(action, t.security.actions)}{' '}
        <span class="mono quiet small">{action}</span>
        {changes.length > 0 && (
          <p class="changes">
            <ChangedFields changes={changes} />
          </p>
        )}
      </div>
      <span class="quiet small">
        {via}
        {from !== null && `, ${from}`}
      </span>
    </li>
  );
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

const PAGES: Readonly<Record<string, string | undefined>> = {
  device: '/devices/',
  rule: '/rules/',
  zone: '/settings/zones/',
  alert: '/alerts/',
};

function pageOf(subject: string): string | undefined {
  const [, kind = '', id = ''] = /^([a-z-]+):(.+)$/.exec(subject) ?? [];
  const page = PAGES[kind];
  return page === undefined || id === '*' ? undefined : `${page}${encodeURIComponent(id)}`;
}
