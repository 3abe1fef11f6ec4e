import { useState } from 'preact/hooks';
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';
import type { Device } from '../../../contracts/api/devices.ts';
import { metersApi } from '../../../contracts/api/endpoints/meters.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { Age } from '../../components/age.tsx';
import { describeBand } from '../../components/band-text.ts';
import { Icon } from '../../components/icon.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { describeLimit, formatProbeValue } from '../../components/value/limit-text.ts';
import { isTemperature, type Probe } from '../../components/value/probe.ts';
import { Today } from '../../components/value/today.tsx';
import { ValuePanel } from '../../components/value/value-panel.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { meterTexts } from '../../i18n/meters.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts } from '../../i18n/texts.ts';

const REFRESH_INTERVAL_MS = 5000;

type Value = Probe &
  Pick<Device['metrics'][number], 'label' | 'at' | 'stale' | 'hidden'> &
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
  const [opened, setOpened] = useState<string>();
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
  const shown = sorted.filter((each) => !isFolded(each));
  const folded = sorted.filter(isFolded);
  const isSilenceUnnoticed = all.some(({ band, detects_silence: detects }) => band && !detects);
  const toItem = (each: Value) => (
    <CurrentValue key={each.metric} device={params.id} current={each} onOpen={() => setOpened(each.metric)} />
  );
  return (
    <>
      <section class="panel current-values" aria-label={t.current} hidden={sorted.length === 0}>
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
      </section>
      {opened !== undefined && (
        <ValuePanel
          deviceId={device.id}
          metric={opened}
          onClose={() => setOpened(undefined)}
          onChange={() => {
            limits.reload();
            onChanged();
          }}
        />
      )}
    </>
  );
}

function CurrentValue({
  device,
  current,
  onOpen,
}: {
  readonly device: string;
  readonly current: Value;
  readonly onOpen: () => void;
}) {
  const { tiles } = overviewTexts.value;
  const { metric, label, value, band = null, limit, stale, at } = current;
  const probe = { ...current, limitUnit: limit?.unit };
  const consumption = useApi(metersApi.getConsumption, {
    params: { id: device, metric },
    query: { per: 'hour' },
    enabled: current.counter === true,
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const today = current.counter && consumption.current();
  const side = sideOfBand(value, band);
  const range = typeof value === 'number' ? describeBand(band, (end) => formatProbeValue(probe, end)) : '';
  return (
    <li data-stale={stale || undefined}>
      <button type="button" aria-haspopup="dialog" onClick={onOpen}>
        <span class="soft name" title={metric}>
          {titleOf(metric, label)} <Icon name="next" />
        </span>
        {today ? (
          <Today {...today} />
        ) : (
          <b class={typeof value === 'string' ? 'text' : undefined}>{formatProbeValue(probe)}</b>
        )}
        {today && <span class="soft">{meterTexts.value.reading(formatProbeValue(probe))}</span>}
        {limit?.per && <span class="soft">{`${texts.value.excursion.threshold}: ${describeLimit(limit, probe)}`}</span>}
        {stale && at !== null && (
          <span class="soft age">
            <Icon name="clock" /> <Age at={at} />
          </span>
        )}
        {range !== '' && <span class="soft">{range}</span>}
        {limit?.exempt && band === null && <span class="soft">{limitTexts.value.exempt}</span>}
        {side !== undefined && (
          <span class="flagged">
            <Icon name="moderate" /> {typeof value === 'boolean' ? tiles.alarmState : tiles[side]}
          </span>
        )}
      </button>
    </li>
  );
}
