import type { AuditEntry } from '../../../contracts/api/audit.ts';
import { auditApi } from '../../../contracts/api/endpoints/security.ts';
import type { AuditIntegrity } from '../../../contracts/api/security.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import {
  auditSubjectHref,
  formatAuditAction,
  formatAuditSubject,
  isConfigurationChange,
  listAuditChanges,
} from './describe-change.ts';
import { actorParam, LOG_PAGE_SIZE, LogFilter, OlderButton, queryParam } from './log-controls.tsx';
import { useSubjectNames } from './subject-names.ts';

interface AuditLogProps {
  /** Omits sign-ins, reads and key hashes, and shortens long values. */
  readonly onlyChanges: boolean;
  readonly integrity: AuditIntegrity | null;
}

export function AuditLog({ onlyChanges, integrity }: AuditLogProps) {
  const { audit, security: t } = texts.value;
  const query = { actor: actorParam('actor'), subject: queryParam('subject'), after: queryParam('before') };
  const entries = useApi(auditApi.list, { query: { ...query, limit: LOG_PAGE_SIZE } });
  const names = useSubjectNames();
  const found = entries.current();
  return (
    <>
      <div class="toolbar body" role="search">
        <LogFilter name="actor" label={audit.actor} />
        <LogFilter name="subject" label={audit.subject} />
      </div>
      {integrity !== null && <ChainVerification integrity={integrity} newestAt={found?.items[0]?.at} />}
      <AsyncList from={entries} empty={<EmptyState title={audit.none} />}>
        {(items) => (
          <Table class="cards audit" columns={[t.when, t.who, t.event, t.from]}>
            {items
              .filter((entry) => !onlyChanges || isConfigurationChange(entry))
              .map((entry) => (
                <EntryRow key={entry.seq} entry={entry} name={names.get(entry.subject)} isBrief={onlyChanges} />
              ))}
          </Table>
        )}
      </AsyncList>
      <OlderButton param="before" next={found?.next} />
    </>
  );
}

interface EntryRowProps {
  readonly entry: AuditEntry;
  readonly name: string | null | undefined;
  readonly isBrief: boolean;
}

const MAX_BRIEF_FIELDS = 4;
const OMITTED_IN_BRIEF = ['thumbprint', 'version', 'kind'];

const formatWholeValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function EntryRow({ entry, name, isBrief }: EntryRowProps) {
  const { people, security: t } = texts.value;
  const { at, actor, via, from, action, subject } = entry;
  const href = auditSubjectHref(subject);
  const title = formatAuditSubject(subject, t.resourceTypes, name);
  const labels = { allZones: people.allZones, concealed: t.concealed };
  const changes = isBrief
    ? listAuditChanges(entry, labels)
        .filter((change) => !OMITTED_IN_BRIEF.includes(change.name))
        .slice(0, MAX_BRIEF_FIELDS)
    : listAuditChanges(entry, labels, formatWholeValue);
  return (
    <tr>
      <td class="nowrap">
        <DateTime at={at} />
      </td>
      <td>{entry.token_name ?? actor.replace(/^operator:/, '')}</td>
      <td class="event">
        {href === undefined ? title : <a href={href}>{title}</a>}: {formatAuditAction(action, t.actions)}
        {!isBrief && <small class="mono">{`${subject} ${action}`}</small>}
        <p class="diff">
          {changes.map(({ name: field, before, after }) => (
            <span key={field}>
              {field}: {before !== undefined && <del>{before}</del>}
              {before !== undefined && after !== undefined && ' → '}
              {after !== undefined && <ins>{after}</ins>}
            </span>
          ))}
        </p>
      </td>
      <td class="quiet nowrap">{from === null ? via : `${via}, ${from}`}</td>
    </tr>
  );
}

interface ChainVerificationProps {
  readonly integrity: AuditIntegrity;
  readonly newestAt: string | undefined;
}

/** The result of verifying the audit log's hash chain, which detects altered, removed and inserted entries. */
function ChainVerification({ integrity, newestAt }: ChainVerificationProps) {
  const { entries, proved_at: verifiedAt, broken } = integrity;
  const hasNewer = newestAt !== undefined && Date.parse(newestAt) > Date.parse(verifiedAt);
  const t = texts.value.security;
  const at = formatDateTime(Date.parse(verifiedAt), userLocale.value, now.value);
  const count = formatNumber(entries, userLocale.value.locale);
  return (
    <p class={broken === null ? 'chain' : 'chain broken'}>
      <Icon name={broken === null ? 'check' : 'cross'} />
      <span>
        {broken === null ? t.auditVerified(count, at) : t.auditAltered(broken.seq, at)}{' '}
        {broken === null && hasNewer && t.auditNewer}
      </span>
    </p>
  );
}
