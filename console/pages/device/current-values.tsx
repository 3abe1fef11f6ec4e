import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { describeBand } from '../../components/band-text.ts';
import { Icon } from '../../components/icon.tsx';
import { limitTexts } from '../../i18n/limits.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { formatValue } from '../gateways/gateway-status.tsx';
import { canHaveLimits, isTemperature } from './limit-form.ts';
import { LimitsDialog } from './limits-dialog.tsx';

const REFRESH_INTERVAL_MS = 5000;

/** The latest value of every metric with its limits: thermometers first, then watched metrics, and the battery last. */
export function CurrentValues({ device, mayChange }: { readonly device: Device; readonly mayChange: boolean }) {
  const [t, { tiles }] = [limitTexts.value, overviewTexts.value];
  const [editing, setEditing] = useState<string>();
  const params = { id: devicePathParam(device.id) };
  const limits = useApi(rulesApi.listLimits, { params, intervalMs: REFRESH_INTERVAL_MS });
  const all = device.metrics.flatMap(({ name: metric, unit, value }) =>
    value === null ? [] : { metric, unit, value, ...limits.data.value?.items.find((each) => each.metric === metric) },
  );
  const battery = all.find(({ metric }) => metric === 'battery') ?? all.find(({ metric }) => /^batt/i.test(metric));
  const probes = all.filter(isTemperature);
  const others = all
    .filter((each) => each !== battery && !probes.includes(each))
    .sort((a, b) => Number(Boolean(b.band)) - Number(Boolean(a.band)));
  const shown = [...probes, ...others, ...(battery ? [battery] : [])];
  if (shown.length === 0) return null;
  const isSilenceUnnoticed = all.some(({ band, detects_silence: detects }) => band && !detects);
  const edited = all.find(({ metric }) => metric === editing);
  return (
    <section class="panel current-values" aria-label={t.current}>
      <ul>
        {shown.map((each) => {
          const { metric, unit, value, band } = each;
          const side = sideOfBand(value, band ?? null);
          const isProbe = canHaveLimits(each) && band !== undefined;
          const range = describeBand(band ?? null, (end) => formatValue(end, unit, metric));
          return (
            <li key={metric}>
              <span class="soft">{metric}</span>
              <b class={typeof value === 'string' ? 'text' : undefined}>{formatValue(value, unit, metric)}</b>
              {typeof value === 'number' && (
                <span class="soft">
                  {range || (isProbe && (probes.includes(each) || each.limit?.exempt) && t.choices.none)}
                </span>
              )}
              {side !== undefined && (
                <span class="flagged">
                  <Icon name="moderate" /> {typeof value === 'boolean' ? tiles.alarmState : tiles[side]}
                </span>
              )}
              {mayChange && isProbe && (
                <button class="btn" onClick={() => setEditing(metric)}>
                  {t.set}
                </button>
              )}
            </li>
          );
        })}
      </ul>
      {mayChange && isSilenceUnnoticed && (
        <p>
          {t.noSilenceRule} <a href="/rules#new=offline">{t.addSilenceRule}</a>
        </p>
      )}
      {edited !== undefined && (
        <LimitsDialog
          {...{ device: device.id, name: device.name ?? device.id, probe: edited }}
          site={device.zones.find(({ id }) => id === device.site_id)}
          present={limits.data.value?.items.find(({ metric }) => metric === editing)}
          onClose={() => {
            setEditing(undefined);
            limits.reload();
          }}
        />
      )}
    </section>
  );
}
