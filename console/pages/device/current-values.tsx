import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';
import type { Device } from '../../../contracts/api/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { Age } from '../../components/age.tsx';
import { describeBand } from '../../components/band-text.ts';
import { Icon } from '../../components/icon.tsx';
import { MetricMenu } from '../../components/metric/metric-menu.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { formatValue } from '../gateways/gateway-status.tsx';
import { canHaveLimits, isTemperature, type Probe } from './limit-form.ts';
import { LimitsDialog } from './limits-dialog.tsx';

const REFRESH_INTERVAL_MS = 5000;

type Value = Probe &
  Pick<Device['metrics'][number], 'at' | 'stale' | 'hidden'> &
  Partial<Pick<DeviceLimits['items'][number], 'band' | 'limit' | 'detects_silence'>>;

interface CurrentValuesProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly onChanged: () => void;
}

/** A value outside its limits is shown even if it is hidden. */
const isFolded = ({ hidden, value, band }: Value): boolean =>
  hidden === true && sideOfBand(value, band ?? null) === undefined;

/** The latest value of every metric with its limits: thermometers first, then watched metrics, and the battery last. */
export function CurrentValues({ device, mayChange, onChanged }: CurrentValuesProps) {
  const t = limitTexts.value;
  const [editing, setEditing] = useState<string>();
  const params = { id: devicePathParam(device.id) };
  const limits = useApi(rulesApi.listLimits, { params, intervalMs: REFRESH_INTERVAL_MS });
  const limitsOf = (name: string) => limits.data.value?.items.find(({ metric }) => metric === name);
  const all = device.metrics.flatMap(({ name: metric, value, ...rest }): Value[] =>
    value === null ? [] : [{ metric, value, ...rest, ...limitsOf(metric) }],
  );
  const battery = all.find(({ metric }) => metric === 'battery') ?? all.find(({ metric }) => /^batt/i.test(metric));
  const probes = all.filter(isTemperature);
  const others = all
    .filter((each) => each !== battery && !probes.includes(each))
    .sort((a, b) => Number(Boolean(b.band)) - Number(Boolean(a.band)));
  const sorted = [...probes, ...others, ...(battery ? [battery] : [])];
  if (sorted.length === 0) return null;
  const shown = sorted.filter((each) => !isFolded(each));
  const folded = sorted.filter(isFolded);
  const isSilenceUnnoticed = all.some(({ band, detects_silence: detects }) => band && !detects);
  const edited = all.find(({ metric }) => metric === editing);
  const toItem = (each: Value) => (
    <CurrentValue
      key={each.metric}
      current={each}
      menu={<MetricMenu {...{ device, onChanged }} metric={each.metric} />}
      onSetLimits={mayChange ? () => setEditing(each.metric) : undefined}
    />
  );
  return (
    <section class="panel current-values" aria-label={t.current}>
      {shown.length > 0 && <ul>{shown.map(toItem)}</ul>}
      {folded.length > 0 && (
        <details class="disclosure">
          <summary>{correctionTexts.value.hiddenMetrics(folded.length)}</summary>
          <ul>{folded.map(toItem)}</ul>
        </details>
      )}
      {mayChange && isSilenceUnnoticed && (
        <p>
          {t.noSilenceRule} <a href="/rules#new=offline">{t.addSilenceRule}</a>
        </p>
      )}
      {edited !== undefined && (
        <LimitsDialog
          {...{ device: device.id, name: device.name ?? device.id, probe: edited }}
          site={device.zones.find(({ id }) => id === device.site_id)}
          present={limitsOf(edited.metric)}
          onClose={() => {
            setEditing(undefined);
            limits.reload();
          }}
        />
      )}
    </section>
  );
}

interface CurrentValueProps {
  readonly current: Value;
  readonly menu: ComponentChildren;
  readonly onSetLimits: (() => void) | undefined;
}

function CurrentValue({ current, menu, onSetLimits }: CurrentValueProps) {
  const t = limitTexts.value;
  const { tiles } = overviewTexts.value;
  const { metric, label, unit, value, band, stale, at } = current;
  const side = sideOfBand(value, band ?? null);
  const isProbe = canHaveLimits(current) && band !== undefined;
  const range = describeBand(band ?? null, (end) => formatValue(end, unit, metric));
  return (
    <li data-stale={stale || undefined}>
      <div class="name">
        <span class="soft" title={label && metric}>
          {label ?? metric}
        </span>
        {menu}
      </div>
      <b class={typeof value === 'string' ? 'text' : undefined}>{formatValue(value, unit, metric)}</b>
      {stale && at !== null && (
        <span class="soft age">
          <Icon name="clock" /> <Age at={at} />
        </span>
      )}
      {typeof value === 'number' && (
        <span class="soft">
          {range || (isProbe && (isTemperature(current) || current.limit?.exempt) && t.choices.none)}
        </span>
      )}
      {side !== undefined && (
        <span class="flagged">
          <Icon name="moderate" /> {typeof value === 'boolean' ? tiles.alarmState : tiles[side]}
        </span>
      )}
      {onSetLimits && isProbe && (
        <button class="btn" onClick={onSetLimits}>
          {t.set}
        </button>
      )}
    </li>
  );
}
