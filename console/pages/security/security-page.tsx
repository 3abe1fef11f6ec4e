import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { SecurityAnomaly, SecuritySummary } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { showToast } from '../../app/toast.tsx';
import { AsyncContent } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { TextField, SelectField } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts, type Texts } from '../../i18n/texts.ts';
import { AnomaliesPanel } from './anomalies-panel.tsx';
import { LogsPanel } from './logs-panel.tsx';
import { TrafficPanel } from './traffic-panel.tsx';
import './security.css';

const DURATIONS_S = [3600, 86_400, 604_800, 0] as const;

function BlockButton({ reload }: { readonly reload: () => void }) {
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
    <ConfirmButton
      label={t.block}
      title={t.blockTitle}
      hint={t.blockHint}
      submitLabel={t.blockConfirm}
      onSubmit={block}
    >
      <TextField label={t.blockTarget} class="mono" name="whom" required maxLength={50} autofocus />
      <TextField label={t.reason} name="reason" maxLength={200} />
      <SelectField
        label={t.duration}
        name="for_s"
        options={DURATIONS_S.map((seconds) => [seconds, t.durations[seconds]])}
      />
    </ConfirmButton>
  );
}

const REFRESH_INTERVAL_MS = 15_000;

export function SecurityPage() {
  const t = texts.value;
  const loaded = useApi(securityApi.getSummary, { intervalMs: REFRESH_INTERVAL_MS });
  const security = loaded.data.value;
  const header = (
    <>
      {security && <span class="soft">{summarise(security, t)}</span>}
      <div class="end">
        <BlockButton reload={loaded.reload} />
      </div>
    </>
  );
  // The logs scroll into view when they appear, so they wait for the panels above them.
  const hasAnswered = security !== undefined || loaded.error.value !== undefined;
  return (
    <PageLayout class="security" title={t.security.title} header={header}>
      <AsyncContent from={loaded}>{(found) => <Overview security={found} reload={loaded.reload} />}</AsyncContent>
      {hasAnswered && <LogsPanel integrity={security?.audit ?? null} />}
    </PageLayout>
  );
}

function Overview({ security, reload }: { readonly security: SecuritySummary; readonly reload: () => void }) {
  const t = texts.value.security;
  const stopped = security.anomalies.filter(isHandled);
  const open = security.anomalies.filter((each) => !isHandled(each));
  return (
    <div class="columns">
      <div class="panel-stack">
        <AnomaliesPanel id="look" title={open.length === 0 ? t.nothingToReview : t.needsReview} anomalies={open} />
        {stopped.length > 0 && <AnomaliesPanel id="stopped" title={t.blockedHeading} anomalies={stopped} />}
      </div>
      <TrafficPanel security={security} reload={reload} />
    </div>
  );
}

/** Whether an anomaly needs no further action. A looping token or a stolen session does, even though it was stopped. */
const isHandled = ({ stopped, kind }: SecurityAnomaly): boolean =>
  stopped && kind !== 'refused-often' && kind !== 'session-stolen';

function summarise({ anomalies }: SecuritySummary, { security: t }: Texts): string {
  const stopped = anomalies.filter(isHandled);
  const clients = new Set(stopped.map(({ address }) => address)).size;
  const toReview = anomalies.length - stopped.length;
  const sentences =
    clients === 0 ? [t.noIntrusions] : [t.suspiciousClients(clients), t.allBlocked(clients), t.devicesUnaffected];
  if (toReview > 0) sentences.push(t.reviewCount(toReview));
  return sentences.join(' ');
}
