import { auditSchema, type AuditEntry } from '../../../contracts/api/audit.ts';
import type { AuditIntegrity } from '../../../contracts/api/security.ts';
import { withQuery } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { DateTime } from '../../components/badges.tsx';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { diffFields } from '../rule/definition.ts';
import { isConfigurationChange, auditSubjectPath, formatAuditSubject, formatAuditValue } from './describe-change.ts';

const FETCH_LIMIT = 100;
const MAX_ROWS = 10;
const MAX_FIELDS = 4;

/** The most recent configuration changes, with a link to the full audit log. */
export function RecentChangesPanel({ proof }: { readonly proof: AuditIntegrity | null }) {
  const t = texts.value.security;
  const path = withQuery('/v1/audit', { limit: FETCH_LIMIT });
  const entries = useApi(auditSchema, path).data.value;
  return (
    <Panel id="changes" title={t.changes} aside={<a href="/security/audit">{t.allChanges}</a>}>
      <ol>
        {entries?.items
          .filter(isConfigurationChange)
          .slice(0, MAX_ROWS)
          .map((entry) => (
            <Change key={entry.seq} entry={entry} />
          ))}
      </ol>
      {proof !== null && <ChainVerification proof={proof} />}
    </Panel>
  );
}

function Change({ entry }: { readonly entry: AuditEntry }) {
  const t = texts.value.security;
  const { at, actor, subject, before, after } = entry;
  const page = auditSubjectPath(subject);
  return (
    <li class="change">
      <DateTime at={at} />
      <span class="who">{entry.token_name ?? actor.replace(/^operator:/, '')}</span>
      <div>
        {formatAuditSubject(subject, t.resourceTypes)}
        {after === null && <span class="soft"> {t.deleted}</span>}
        <span class="diff">
          {diffFields(before ?? {}, after ?? {})
            .slice(0, MAX_FIELDS)
            .map(({ path: name, before: was, after: is }) => (
              <span key={name}>
                {name.replaceAll('/', ' ').replaceAll('_', ' ')} {hasValue(was) && <del>{formatAuditValue(was)}</del>}{' '}
                {hasValue(is) && <ins>{formatAuditValue(is)}</ins>}
              </span>
            ))}
        </span>
      </div>
      {page !== undefined && <a href={page}>{t.open}</a>}
    </li>
  );
}

const hasValue = (value: unknown): boolean => value !== undefined && value !== null;

/** The result of verifying the audit log's hash chain, which detects altered, removed and inserted entries. */
function ChainVerification({ proof: { entries, proved_at: verifiedAt, broken } }: { readonly proof: AuditIntegrity }) {
  const t = texts.value.security;
  const at = formatDateTime(Date.parse(verifiedAt), userLocale.value, now.value);
  const count = formatNumber(entries, userLocale.value.locale);
  return (
    <p class={broken === null ? 'chain' : 'chain broken'}>
      <Icon name={broken === null ? 'check' : 'cross'} />
      <span>{broken === null ? t.auditVerified(count, at) : t.auditAltered(broken.seq, at)}</span>
    </p>
  );
}
