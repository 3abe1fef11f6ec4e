import type { Anomaly } from '../../../contracts/api/security.ts';
import { endedSessionsSchema } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { formatDateTime } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { describeAnomaly } from './describe-anomaly.ts';

interface AnomaliesProps {
  readonly id: string;
  readonly title: string;
  readonly anomalies: readonly Anomaly[];
}

/** Lists security anomalies, each with an explanation and a suggested action. */
export function AnomaliesPanel({ id, title, anomalies }: AnomaliesProps) {
  return (
    <section class="panel look" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
      </header>
      <ul>
        {anomalies.map((anomaly) => (
          <AnomalyRow key={`${anomaly.kind} ${anomaly.at} ${anomaly.address ?? anomaly.who ?? ''}`} anomaly={anomaly} />
        ))}
      </ul>
    </section>
  );
}

function AnomalyRow({ anomaly }: { readonly anomaly: Anomaly }) {
  const t = texts.value;
  const { icon, title, means, link, signOut } = describeAnomaly(anomaly, t, reader.value.locale);
  return (
    <li class="row">
      <Icon name={icon} />
      <div>
        <h3>{title}</h3>
        <p>{means}</p>
      </div>
      <time dateTime={anomaly.at}>{formatDateTime(Date.parse(anomaly.at), reader.value, now.value)}</time>
      {signOut !== undefined && (
        <button class="link act" onClick={() => void signOutEverywhere(signOut)}>
          {t.security.signOut(signOut)}
        </button>
      )}
      {link !== undefined && (
        <a class="act" href={link.to}>
          {link.text}
        </a>
      )}
    </li>
  );
}

export async function signOutEverywhere(handle: string): Promise<void> {
  try {
    const path = `/v1/accounts/${encodeURIComponent(handle)}/sessions`;
    const { ended } = await callApi(endedSessionsSchema, path, { method: 'DELETE' });
    showToast(texts.value.security.signedOut(handle, ended));
  } catch (error) {
    showErrorToast(error);
  }
}
