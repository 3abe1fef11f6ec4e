import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { formatNumber } from '../../format/measures.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale } from '../../i18n/texts.ts';
import { loadRetiredStations } from '../connect-stations/retired-stations.ts';
import type { SensorRow } from './adopt-dialog.tsx';

interface AdoptStationsProps {
  readonly gateway: string;
  readonly rows: readonly SensorRow[];
  readonly changed: () => void;
}

/** Adopts all stations that match the page's filter. */
export function AdoptStations({ gateway: id, rows, changed }: AdoptStationsProps) {
  const [isBusy, setBusy] = useState(false);
  const unadopted = rows.filter(({ heard, adoption }) => heard?.station && !adoption);
  const retired = useResource(unadopted.length > 0 ? 'retired' : undefined, loadRetiredStations).data.value;
  const offered = unadopted.filter(({ sensor, heard }) => heard?.resumes || !retired?.has(sensor));
  if (offered.length === 0) return null;
  const adopt = async (): Promise<void> => {
    setBusy(true);
    try {
      for (const { sensor } of offered)
        await callApi(gatewaysApi.adopt, { params: { id }, body: { sensor, resume: true } });
    } finally {
      setBusy(false);
      changed();
    }
  };
  return (
    <div class="body">
      <button class="btn main" disabled={isBusy} onClick={() => void withErrorToast(adopt)()}>
        {gatewayTexts.value.adoptStations(offered.length)}
      </button>
    </div>
  );
}

export function StationStatus({
  station,
  last_seen: lastSeenS,
  dropped = [],
}: HeardSensor & { readonly station: object }) {
  const t = gatewayTexts.value;
  const { delay_s: delayS, timing_quality: quality, stalled, suspended } = station;
  const facts = [
    delayS !== null && t.delay(formatNumber(delayS, userLocale.value.locale, 1)),
    quality !== null && t.timing(quality),
    stalled.length > 0 && `${t.stalled}: ${stalled.join(', ')}`,
    suspended !== null && `${t.suspended}: ${suspended}`,
  ];
  return (
    <>
      {serverNowMs() / 1000 - (lastSeenS ?? Infinity) > 60 ? <b>{t.noData}</b> : facts.filter(Boolean).join(' · ')}
      {dropped.map(({ code, reason, count }) => (
        <p key={code} class="small soft" lang="en">
          {count} × {reason}
        </p>
      ))}
    </>
  );
}
