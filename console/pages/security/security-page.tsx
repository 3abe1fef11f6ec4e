import { useState } from 'preact/hooks';
import type { AuditEntry } from '../../../contracts/api/audit.ts';
import { auditApi, securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { SecurityAnomaly, SecuritySummary, AuditIntegrity } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast, showToast } from '../../app/toast.tsx';
import { LoadFailure } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { TextField, SelectField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { texts, type Texts, userLocale } from '../../i18n/texts.ts';
import { downloadRequestLogCsv } from '../requests/export-requests.ts';
import { ChangedFields } from './changed-fields.tsx';
import { AnomaliesPanel } from './anomalies-panel.tsx';
import {
  isConfigurationChange,
  auditSubjectHref,
  formatAuditAction,
  formatAuditSubject,
  listAuditChanges,
} from './describe-change.ts';
import { TrafficPanel } from './traffic-panel.tsx';
import './security.css';

const FETCH_LIMIT = 100;
const MAX_ROWS = 10;
const MAX_FIELDS = 4;

function RecentChangesPanel({ proof }: { readonly proof: AuditIntegrity | null }) {
  const t = texts.value.security;
  const entries = useApi(auditApi.list, { query: { limit: FETCH_LIMIT } }).data.value;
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
      {proof !== null && <ChainVerification proof={proof} newestAt={entries?.items[0]?.at} />}
    </Panel>
  );
}

function Change({ entry }: { readonly entry: AuditEntry }) {
  const t = texts.value.security;
  const { at, actor, action, subject } = entry;
  const page = auditSubjectHref(subject);
  return (
    <li class="change">
      <DateTime at={at} />
      <span class="who">{entry.token_name ?? actor.replace(/^operator:/, '')}</span>
      <div>
        {formatAuditSubject(subject, t.resourceTypes)}: {formatAuditAction(action, t.actions)}
        <span class="diff">
          <ChangedFields
            changes={listAuditChanges(entry, { allZones: texts.value.people.allZones, concealed: t.concealed }).slice(
              0,
              MAX_FIELDS,
            )}
          />
        </span>
      </div>
      {page !== undefined && <a href={page}>{t.open}</a>}
    </li>
  );
}

/** The result of verifying the audit log's hash chain, which detects altered, removed and inserted entries. */
function ChainVerification({
  proof,
  newestAt,
}: {
  readonly proof: AuditIntegrity;
  readonly newestAt: string | undefined;
}) {
  const { entries, proved_at: verifiedAt, broken } = proof;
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

const DURATIONS_S = [3600, 86_400, 604_800, 0] as const;

interface BlockDialogProps {
  readonly reload: () => void;
  readonly onClose: () => void;
}

function BlockClientDialog({ reload, onClose }: BlockDialogProps) {
  const t = texts.value.security;
  const block = async (form: FormData): Promise<void> => {
    const [whom = '', reason = ''] = ['whom', 'reason'].map((name) => getFormText(form, name).trim());
    const forS = Number(getFormText(form, 'for_s'));
    const body = { whom, reason: reason === '' ? null : reason, for_s: forS === 0 ? null : forS };
    await callApi(securityApi.block, { body });
    showToast(t.blocked(whom));
    reload();
  };
  return (
    <Dialog title={t.blockTitle} hint={t.blockHint} submitLabel={t.blockConfirm} onSubmit={block} onClose={onClose}>
      <TextField label={t.blockTarget} class="mono" name="whom" required maxLength={50} autofocus />
      <TextField label={t.reason} name="reason" maxLength={200} />
      <SelectField
        label={t.duration}
        name="for_s"
        options={DURATIONS_S.map((seconds) => [seconds, t.durations[seconds]])}
      />
    </Dialog>
  );
}

const REFRESH_INTERVAL_MS = 15_000;

export function SecurityPage() {
  const t = texts.value.security;
  const [isBlocking, setBlocking] = useState(false);
  const loaded = useApi(securityApi.getSummary, { intervalMs: REFRESH_INTERVAL_MS });
  const security = loaded.data.value;
  return (
    <PageLayout
      class="security"
      title={t.title}
      header={
        <div class="end">
          <button class="btn" onClick={() => setBlocking(true)}>
            {t.block}
          </button>{' '}
          <button class="btn" onClick={() => void downloadRequestLogCsv({}).catch(showErrorToast)}>
            {t.export}
          </button>
        </div>
      }
    >
      {security === undefined ? (
        loaded.error.value !== undefined && <LoadFailure error={loaded.error.value} reload={loaded.reload} />
      ) : (
        <Overview security={security} reload={loaded.reload} />
      )}
      <RecentChangesPanel proof={security?.audit ?? null} />
      {isBlocking && <BlockClientDialog reload={loaded.reload} onClose={() => setBlocking(false)} />}
    </PageLayout>
  );
}

function Overview({ security, reload }: { readonly security: SecuritySummary; readonly reload: () => void }) {
  const t = texts.value;
  const [stopped, open] = [security.anomalies.filter(isHandled), security.anomalies.filter((each) => !isHandled(each))];
  return (
    <>
      <p class="page-summary">
        <b>{summarise(stopped, t)}</b> {open.length > 0 && t.security.reviewCount(open.length)}{' '}
        {stopped.length > 0 && t.security.devicesUnaffected}
      </p>
      <div class="cols">
        <div>
          <AnomaliesPanel
            id="look"
            title={open.length === 0 ? t.security.nothingToReview : t.security.needsReview}
            anomalies={open}
          />
          {stopped.length > 0 && <AnomaliesPanel id="stopped" title={t.security.blockedHeading} anomalies={stopped} />}
        </div>
        <TrafficPanel security={security} reload={reload} />
      </div>
    </>
  );
}

/** Whether an anomaly needs no further action. A looping token or a stolen session does, even though it was stopped. */
const isHandled = ({ stopped, kind }: SecurityAnomaly): boolean =>
  stopped && kind !== 'refused-often' && kind !== 'session-stolen';

function summarise(stopped: readonly SecurityAnomaly[], { security: t }: Texts): string {
  const clients = new Set(stopped.map(({ address }) => address)).size;
  return clients === 0 ? t.noIntrusions : `${t.suspiciousClients(clients)} ${t.allBlocked(clients)}`;
}
