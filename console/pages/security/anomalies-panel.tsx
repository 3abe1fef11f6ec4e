import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import type { SecurityAnomaly } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { DateTime } from '../../components/badges.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { describeAnomaly } from './describe-anomaly.ts';

interface AnomaliesProps {
  readonly id: string;
  readonly title: string;
  readonly anomalies: readonly SecurityAnomaly[];
}

export function AnomaliesPanel({ id, title, anomalies }: AnomaliesProps) {
  return (
    <Panel id={id} title={title}>
      <ul>
        {anomalies.map((anomaly) => (
          <AnomalyRow key={`${anomaly.kind} ${anomaly.at} ${anomaly.address ?? anomaly.who ?? ''}`} anomaly={anomaly} />
        ))}
      </ul>
    </Panel>
  );
}

function AnomalyRow({ anomaly }: { readonly anomaly: SecurityAnomaly }) {
  const t = texts.value;
  const { icon, title, means, link, signOut } = describeAnomaly(anomaly, t, userLocale.value.locale);
  return (
    <ListRow icon={icon} title={title} description={means}>
      <DateTime at={anomaly.at} />
      {signOut !== undefined && (
        <button class="link act" onClick={() => void revokeAccountSessions(signOut)}>
          {t.security.signOut(signOut)}
        </button>
      )}
      {link !== undefined && (
        <a class="act" href={link.to}>
          {link.text}
        </a>
      )}
    </ListRow>
  );
}

export async function revokeAccountSessions(handle: string): Promise<void> {
  try {
    const { ended } = await callApi(securityApi.endSessions, { params: { handle } });
    showToast(texts.value.security.signedOut(handle, ended));
  } catch (error) {
    showErrorToast(error);
  }
}
