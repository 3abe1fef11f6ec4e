import type { DeviceRejections } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { useApi } from '../../api/use-api.ts';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { Icon, type IconName } from '../../components/icon.tsx';
import { AsyncList } from '../../components/async-content.tsx';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatRejectionDetail } from '../../format/rejection-detail.ts';
import { Occurrences } from './occurrences.tsx';

const REFRESH_INTERVAL_MS = 15_000;
const ICONS: Readonly<Record<string, IconName>> = { 'timestamp-skew': 'clock', 'replay-detected': 'copy' };

export function RejectionsPanel({ id }: { readonly id: string }) {
  const t = texts.value.device;
  const { locale } = userLocale.value;
  const loaded = useApi(devicesApi.listRejections, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  const rejections = loaded.data.value;
  const rejected = rejections?.items.reduce((sum, { count }) => sum + count, 0) ?? 0;
  const packs = typeof rejections?.accepted === 'number' ? rejections.accepted + rejected : undefined;
  return (
    <>
      {rejections?.gateway_drops && <GatewayDropsPanel drops={rejections.gateway_drops} />}
      {(rejected > 0 || loaded.error.value !== undefined) && (
        <Panel
          id="refusals"
          title={t.rejectedMessages}
          aside={
            packs !== undefined &&
            packs > 0 &&
            t.rejectedCount(formatNumber(rejected, locale), formatNumber(packs, locale))
          }
        >
          <AsyncList from={loaded} empty={null}>
            {(items) => (
              <ul>
                {items.map((refusal) => (
                  <RejectionRow key={refusal.code} refusal={refusal} />
                ))}
              </ul>
            )}
          </AsyncList>
        </Panel>
      )}
    </>
  );
}

function GatewayDropsPanel({ drops }: { readonly drops: NonNullable<DeviceRejections['gateway_drops']> }) {
  return (
    <Panel id="gateway-drops" title={gatewayTexts.value.drops}>
      <ul>
        {drops.map(({ detail, count, last_at: at }, index) => (
          <li key={index} class="row">
            <Icon name="cross" />
            <p lang="en">{detail}</p>
            <Occurrences count={count} at={at} />
          </li>
        ))}
      </ul>
    </Panel>
  );
}

function RejectionRow({
  refusal: { code, count, detail, last_at: at },
}: {
  readonly refusal: DeviceRejections['items'][number];
}) {
  const t = texts.value;
  const [what, fix] = t.rejections[code] ?? [code, ''];
  return (
    <li class="row">
      <Icon name={ICONS[code] ?? 'cross'} />
      <div>
        <h3 title={code}>{what}</h3>
        {detail !== '' && <p>{formatRejectionDetail(detail, t)}</p>}
        {fix !== '' && <p class="fix">{fix}</p>}
      </div>
      <Occurrences count={count} at={at} />
    </li>
  );
}
