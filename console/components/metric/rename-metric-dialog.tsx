import { useState } from 'preact/hooks';
import { MAX_METRIC_LABEL_LENGTH } from '../../../contracts/api/metrics.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { texts } from '../../i18n/texts.ts';
import { Dialog } from '../dialog.tsx';
import { TextField } from '../form.tsx';
import { changeMetric, findMetric, labelOf, showWithUndo, type MetricDialogProps } from './metric-actions.ts';

export function RenameMetricDialog({ onClose, ...props }: MetricDialogProps) {
  const t = correctionTexts.value;
  const { device, metric } = props;
  const before = findMetric(device, metric)?.label ?? null;
  const [text, setText] = useState(before ?? '');
  const save = async (): Promise<void> => {
    const { label } = await changeMetric(props, { label: text.trim() || null });
    const result = label === null ? t.labelRemoved(metric) : t.renamed(metric, label);
    showWithUndo(result, () => changeMetric(props, { label: before }));
  };
  return (
    <Dialog
      title={t.renameTitle(labelOf(device, metric))}
      hint={t.renameHint(metric)}
      submitLabel={texts.value.device.save}
      onSubmit={save}
      onClose={onClose}
    >
      <TextField
        label={t.label}
        hint={t.labelHint}
        value={text}
        placeholder={metric}
        maxLength={MAX_METRIC_LABEL_LENGTH}
        onValueChange={setText}
      />
    </Dialog>
  );
}
