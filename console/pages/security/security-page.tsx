import { useState } from 'preact/hooks';
import { securitySummarySchema, type Anomaly, type SecuritySummary } from '../../../contracts/api/security.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { LoadFailure } from '../../components/async-content.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { texts, type Texts } from '../../i18n/texts.ts';
import { exportRequests } from '../requests/export-requests.ts';
import { AnomaliesPanel } from './anomalies-panel.tsx';
import { BlockClientDialog } from './block-dialog.tsx';
import { RecentChangesPanel } from './recent-changes-panel.tsx';
import { TrafficPanel } from './traffic-panel.tsx';
import './security.css';

const REFRESH_INTERVAL_MS = 15_000;

/** Security overview: anomalies, API traffic and recent changes. */
export function SecurityPage() {
  const t = texts.value.security;
  const [isBlocking, setBlocking] = useState(false);
  const loaded = useApi(securitySummarySchema, '/v1/security', REFRESH_INTERVAL_MS);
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
          <button class="btn" onClick={() => void exportRequests({}).catch(showErrorToast)}>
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
          {stopped.length > 0 && <AnomaliesPanel id="stopped" title={t.security.stopped} anomalies={stopped} />}
        </div>
        <TrafficPanel security={security} reload={reload} />
      </div>
    </>
  );
}

/** Whether an anomaly needs no further action. A looping token or a stolen session does, even though it was stopped. */
const isHandled = ({ stopped, kind }: Anomaly): boolean =>
  stopped && kind !== 'refused-often' && kind !== 'session-stolen';

function summarise(stopped: readonly Anomaly[], { security: t }: Texts): string {
  const clients = new Set(stopped.map(({ address }) => address)).size;
  return clients === 0 ? t.noIntrusions : `${t.suspiciousClients(clients)} ${t.allBlocked(clients)}`;
}
