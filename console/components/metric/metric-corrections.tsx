import { useState } from 'preact/hooks';
import { withErrorToast } from '../../app/toast.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { meterTexts } from '../../i18n/meters.ts';
import { Icon, type IconName } from '../icon.tsx';
import { DeleteMetricDialog, DeleteReadingsDialog } from './delete-dialogs.tsx';
import { MergeMetricDialog, mergeTargetsOf } from './merge-metric-dialog.tsx';
import {
  changeMetric,
  findMetric,
  labelOf,
  mayChangeMetrics,
  mayDeleteReadings,
  showWithUndo,
  type MetricProps,
} from './metric-actions.ts';
import { NewMeterDialog } from './new-meter-dialog.tsx';
import { RenameMetricDialog } from './rename-metric-dialog.tsx';
import './metric.css';

const DIALOGS = {
  rename: RenameMetricDialog,
  newMeter: NewMeterDialog,
  merge: MergeMetricDialog,
  deleteReadings: DeleteReadingsDialog,
  deleteMetric: DeleteMetricDialog,
};
type DialogName = keyof typeof DIALOGS;

/** The corrections of one metric that the user may make; nothing for a viewer. */
export function MetricCorrections(props: MetricProps) {
  const t = { ...correctionTexts.value, ...meterTexts.value };
  const { device, metric } = props;
  const [dialog, setDialog] = useState<DialogName>();
  if (!mayChangeMetrics(device)) return null;
  const label = labelOf(device, metric);
  const latest = findMetric(device, metric);
  const isHidden = latest?.hidden === true;
  const isCounter = latest?.counter === true;
  const toggleHidden = async (): Promise<void> => {
    await changeMetric(props, { hidden: !isHidden });
    showWithUndo(isHidden ? t.isShown(label) : t.isHidden(label), () => changeMetric(props, { hidden: isHidden }));
  };
  const toggleCounter = async (): Promise<void> => {
    await changeMetric(props, { counter: !isCounter });
    showWithUndo(isCounter ? t.unmarked(label) : t.marked(label), () => changeMetric(props, { counter: isCounter }));
  };
  const opener = (name: DialogName, icon: IconName) => (
    <button class="btn bare" onClick={() => setDialog(name)}>
      <Icon name={icon} /> {t[name]}
    </button>
  );
  const OpenDialog = dialog && DIALOGS[dialog];
  return (
    <>
      <div class="metric-corrections">
        {opener('rename', 'pen')}
        <button class="btn bare" onClick={() => void withErrorToast(toggleHidden)()}>
          <Icon name="hide" /> {isHidden ? t.show : t.hide}
        </button>
        {typeof latest?.value === 'number' && (
          <button class="btn bare" onClick={() => void withErrorToast(toggleCounter)()}>
            <Icon name="clock" /> {isCounter ? t.unmark : t.mark}
          </button>
        )}
        {isCounter && opener('newMeter', 'gauge')}
        {mergeTargetsOf(device, metric).length > 0 && opener('merge', 'merge')}
        {mayDeleteReadings() && opener('deleteReadings', 'bin')}
        {mayDeleteReadings() && opener('deleteMetric', 'bin')}
      </div>
      {OpenDialog && <OpenDialog {...props} onClose={() => setDialog(undefined)} />}
    </>
  );
}
