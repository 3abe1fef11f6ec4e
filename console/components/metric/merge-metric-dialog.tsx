import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { useApi } from '../../api/use-api.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { Dialog } from '../dialog.tsx';
import { SelectField } from '../form.tsx';
import { Icon } from '../icon.tsx';
import {
  changeMetric,
  findMetric,
  labelOf,
  metricOptions,
  showWithUndo,
  type MetricDialogProps,
} from './metric-actions.ts';

/** The other metrics with the same unit and type of value, without those that would form a chain. */
export function mergeTargetsOf(device: Device, metric: string): string[] {
  const source = findMetric(device, metric);
  const { merges = [] } = device;
  if (source === undefined || merges.some(({ merged_into: target }) => target === metric)) return [];
  return device.metrics
    .filter(({ name, unit, value }) => name !== metric && unit === source.unit && typeof value === typeof source.value)
    .map(({ name }) => name)
    .filter((name) => !merges.some((merge) => merge.metric === name));
}

export function MergeMetricDialog({ onClose, ...props }: MetricDialogProps) {
  const t = correctionTexts.value;
  const { device, metric } = props;
  const [targets] = useState(() => mergeTargetsOf(device, metric));
  const earlier = device.merges?.find((merge) => merge.metric === metric)?.merged_into;
  const [target, setTarget] = useState(earlier ?? closestWord(metric, targets) ?? targets[0] ?? '');
  const limits = useApi(rulesApi.listLimits, { params: { id: devicePathParam(device.id) } });
  const bandOf = (name: string) => limits.data.value?.items.find((each) => each.metric === name)?.band ?? null;
  const losesLimits = bandOf(metric) !== null && JSON.stringify(bandOf(metric)) !== JSON.stringify(bandOf(target));
  const labels = [labelOf(device, metric), labelOf(device, target)] as const;
  const merge = async (): Promise<void> => {
    const { watched_by: ids } = await changeMetric(props, { merged_into: target });
    const rules = ids.map((id) => device.rules.find((rule) => rule.id === id)?.headline ?? id);
    const warning = rules.length === 0 ? '' : `. ${t.stillWatched(rules.join(', '))}`;
    showWithUndo(`${t.merged(...labels)}${warning}`, () => changeMetric(props, { merged_into: earlier ?? null }));
  };
  return (
    <Dialog title={t.mergeTitle(labels[0])} submitLabel={t.mergeConfirm} onSubmit={merge} onClose={onClose}>
      <SelectField
        label={t.mergeTarget}
        value={target}
        options={metricOptions(device, targets)}
        onValueChange={setTarget}
      />
      <p>{t.mergeHint(...labels)}</p>
      {losesLimits && (
        <p class="flagged" role="status">
          <Icon name="moderate" /> {t.hasLimits(...labels)}
        </p>
      )}
    </Dialog>
  );
}
