import { useState } from 'preact/hooks';
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';
import type { Device } from '../../../contracts/api/devices.ts';
import { metersApi } from '../../../contracts/api/endpoints/meters.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { useApi } from '../../api/use-api.ts';
import { ValuePanel } from '../../components/value/value-panel.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { ValueChip } from '../home/value-chip.tsx';
import { lookOf } from '../home/value-look.ts';
// The chips are styled within `.home`.
import '../home/home.css';

const REFRESH_INTERVAL_MS = 5000;

interface CurrentValuesProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly onChanged: () => void;
}

function withLimits(metric: Device['metrics'][number], limits: DeviceLimits['items']): TileMetric {
  const {
    band = null,
    limit = null,
    muted_until: mutedUntil,
  } = limits.find((each) => each.metric === metric.name) ?? {};
  const watched = band !== null || limit?.exempt === false;
  return { ...metric, band, watched, rule_unit: limit?.unit ?? null, muted_until: mutedUntil, history: null };
}

/** A value outside its limits is shown even if it is hidden. */
const isFolded = ({ hidden, value, band }: TileMetric): boolean =>
  hidden === true && sideOfBand(value, band) === undefined;

/** Every value of a device as its chip on Home, those with limits first. */
export function CurrentValues({ device, mayChange, onChanged }: CurrentValuesProps) {
  const t = limitTexts.value;
  const [opened, setOpened] = useState<string>();
  const id = devicePathParam(device.id);
  const loaded = useApi(rulesApi.listLimits, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  const limits = loaded.data.value?.items ?? [];
  const all = device.metrics
    .filter(({ value }) => value !== null)
    .map((metric) => withLimits(metric, limits))
    .sort((a, b) => Number(b.watched) - Number(a.watched));
  const folded = all.filter(isFolded);
  const isOfflineUnnoticed = limits.some(({ band, detects_silence: detects }) => band && !detects);
  const toChip = (metric: TileMetric) => (
    <NamedChip key={metric.name} {...{ id, metric }} onOpen={() => setOpened(metric.name)} />
  );
  return (
    <>
      <section class="panel home current-values" aria-label={t.current} hidden={all.length === 0}>
        <div class="chips">{all.filter((each) => !isFolded(each)).map(toChip)}</div>
        {folded.length > 0 && (
          <details class="disclosure">
            <summary>{correctionTexts.value.hiddenMetrics(folded.length)}</summary>
            <div class="chips">{folded.map(toChip)}</div>
          </details>
        )}
        {mayChange && isOfflineUnnoticed && (
          <p class="hint">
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
            loaded.reload();
            onChanged();
          }}
        />
      )}
    </>
  );
}

interface NamedChipProps {
  readonly id: string;
  readonly metric: TileMetric;
  readonly onOpen: () => void;
}

function NamedChip({ id, metric, onOpen }: NamedChipProps) {
  const today = useApi(metersApi.getConsumption, {
    params: { id, metric: metric.name },
    query: { per: 'hour' },
    enabled: metric.counter === true,
    intervalMs: REFRESH_INTERVAL_MS,
  });
  return (
    <ValueChip
      metric={{ ...metric, today: metric.counter && today.current()?.consumption }}
      look={{ ...lookOf(metric, []), showsName: true }}
      alert={undefined}
      isOutdated={false}
      onOpen={onOpen}
    />
  );
}
