import { useEffect, useState } from 'preact/hooks';
import { securitySchema, type Anomaly, type Security } from '../../../contracts/api/security.ts';
import { ask } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { tellFailure } from '../../app/toast.tsx';
import { LoadFailure } from '../../components/trouble.tsx';
import { texts, type Texts } from '../../i18n/texts.ts';
import { saveRequests } from '../requests/save-requests.ts';
import { Anomalies } from './anomalies.tsx';
import { BlockDialog } from './block-dialog.tsx';
import { Changes } from './changes.tsx';
import { WhoCame } from './who-came.tsx';
import './security.css';

const EVERY_MS = 15_000;

/** Did anybody get in, and what does one do about it? */
export function SecurityPage() {
  const t = texts.value.security;
  const [isBlocking, setBlocking] = useState(false);
  const loaded = useResource('security', (signal) => ask(securitySchema, '/v1/security', { signal }), EVERY_MS);
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  const security = loaded.data.value;
  return (
    <main id="main" class="page security" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.title}</h1>
        <div class="end">
          <button class="btn" onClick={() => setBlocking(true)}>
            {t.block}
          </button>{' '}
          <button class="btn" onClick={() => void saveRequests({}).catch(tellFailure)}>
            {t.export}
          </button>
        </div>
      </header>
      {security === undefined ? (
        loaded.error.value !== undefined && <LoadFailure error={loaded.error.value} reload={loaded.reload} />
      ) : (
        <Overview security={security} reload={loaded.reload} />
      )}
      <Changes proof={security?.audit ?? null} />
      {isBlocking && <BlockDialog reload={loaded.reload} closed={() => setBlocking(false)} />}
    </main>
  );
}

function Overview({ security, reload }: { readonly security: Security; readonly reload: () => void }) {
  const t = texts.value;
  const [stopped, open] = [security.anomalies.filter(isDone), security.anomalies.filter((each) => !isDone(each))];
  return (
    <>
      <p class="gist">
        <b>{gistOf(stopped, t)}</b> {open.length > 0 && t.security.needs(open.length)}{' '}
        {stopped.length > 0 && t.security.devicesGoOn}
      </p>
      <div class="cols">
        <div>
          <Anomalies id="look" title={open.length === 0 ? t.security.lookNone : t.security.look} anomalies={open} />
          {stopped.length > 0 && <Anomalies id="stopped" title={t.security.stopped} anomalies={stopped} />}
        </div>
        <WhoCame security={security} reload={reload} />
      </div>
    </>
  );
}

/** A token in a loop is stopped too, and somebody has to mend the program. */
const isDone = ({ stopped, kind }: Anomaly): boolean =>
  stopped && kind !== 'refused-often' && kind !== 'session-stolen';

function gistOf(stopped: readonly Anomaly[], { security: t }: Texts): string {
  const visitors = new Set(stopped.map(({ address }) => address)).size;
  return visitors === 0 ? t.quiet : `${t.tried(visitors)} ${t.allBlocked(visitors)}`;
}
