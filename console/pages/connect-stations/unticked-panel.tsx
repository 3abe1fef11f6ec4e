import type { AdoptedSensor } from '../../../contracts/api/gateways.ts';
import { Panel } from '../../components/layout.tsx';
import { connectTexts } from '../../i18n/connect-stations.ts';

export function UntickedPanel({ stations }: { readonly stations: readonly AdoptedSensor[] }) {
  const t = connectTexts.value;
  return (
    <Panel title={t.untickedTitle}>
      <div class="body">
        <p role="alert">{t.untickedHint}</p>
        <ul class="stations">
          {stations.map(({ sensor, device }) => (
            <li key={device}>
              <a class="link" href={`/devices/${encodeURIComponent(device)}`}>
                {t.openDevice(sensor)}
              </a>
            </li>
          ))}
        </ul>
      </div>
    </Panel>
  );
}
