import { useEffect } from 'preact/hooks';
import type { AuditIntegrity } from '../../../contracts/api/security.ts';
import { updateQueryParams } from '../../app/router.ts';
import { Panel } from '../../components/layout.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { texts } from '../../i18n/texts.ts';
import { AuditLog } from './audit-log.tsx';
import { FIRST_LOG_PAGE, queryParam } from './log-controls.tsx';
import { RequestLog } from './request-log.tsx';
import { SessionList } from './session-list.tsx';

const LOGS = ['changes', 'audit', 'requests', 'sessions'] as const;

/** The audit log, the requests or the sessions, as `?log=` chooses. */
export function LogsPanel({ integrity }: { readonly integrity: AuditIntegrity | null }) {
  const t = texts.value.security;
  const chosen = LOGS.find((each) => each === queryParam('log'));
  const log = chosen ?? 'changes';
  const address = queryParam('address');
  // Links to a log, and to the requests of an address, lead to this panel at the foot of the page.
  useEffect(() => {
    if (chosen !== undefined) document.querySelector('.logs')?.scrollIntoView();
  }, [chosen, address]);
  const logSwitch = (
    <SegmentedControl
      label={t.activity}
      className="periods"
      value={log}
      choices={LOGS.map((value) => ({ value, text: t.logs[value] }))}
      onChange={(value) => updateQueryParams({ ...FIRST_LOG_PAGE, log: value })}
    />
  );
  return (
    <Panel class="logs" title={t.activity} aside={logSwitch}>
      {(log === 'changes' || log === 'audit') && <AuditLog onlyChanges={log === 'changes'} integrity={integrity} />}
      {log === 'requests' && <RequestLog />}
      {log === 'sessions' && <SessionList />}
    </Panel>
  );
}
