import { useEffect, useRef, useState } from 'preact/hooks';
import { withErrorToast } from '../../app/toast.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { Icon } from '../icon.tsx';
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
import { RenameMetricDialog } from './rename-metric-dialog.tsx';
import './metric.css';

const DIALOGS = {
  rename: RenameMetricDialog,
  merge: MergeMetricDialog,
  deleteReadings: DeleteReadingsDialog,
  deleteMetric: DeleteMetricDialog,
};
type DialogName = keyof typeof DIALOGS;

/** The corrections of one metric that the user may make; nothing for a viewer. */
export function MetricMenu(props: MetricProps) {
  const t = correctionTexts.value;
  const { device, metric } = props;
  const menu = useRef<HTMLDetailsElement>(null);
  const [isOpen, setOpen] = useState(false);
  const [opensLeft, setOpensLeft] = useState(false);
  const [dialog, setDialog] = useState<DialogName>();
  useEffect(() => {
    if (!isOpen) return undefined;
    const closeFromOutside = ({ target }: Event): void => {
      if (!(target instanceof Node && menu.current?.contains(target))) setOpen(false);
    };
    const listening = new AbortController();
    for (const type of ['pointerdown', 'focusin'])
      document.addEventListener(type, closeFromOutside, { signal: listening.signal });
    return () => listening.abort();
  }, [isOpen]);
  if (!mayChangeMetrics(device)) return null;
  const label = labelOf(device, metric);
  const isHidden = findMetric(device, metric)?.hidden === true;
  // A dialog returns the focus to where it was.
  const close = (): void => {
    setOpen(false);
    menu.current?.querySelector('summary')?.focus();
  };
  const toggleHidden = async (): Promise<void> => {
    close();
    await changeMetric(props, { hidden: !isHidden });
    showWithUndo(isHidden ? t.isShown(label) : t.isHidden(label), () => changeMetric(props, { hidden: isHidden }));
  };
  const opener = (name: DialogName) => (
    <button
      class="btn bare"
      onClick={() => {
        close();
        setDialog(name);
      }}
    >
      {t[name]}
    </button>
  );
  const OpenDialog = dialog && DIALOGS[dialog];
  return (
    <>
      <details ref={menu} class="metric-menu" open={isOpen} onKeyDown={({ key }) => key === 'Escape' && close()}>
        <summary
          class="btn bare square"
          aria-label={t.actionsFor(label)}
          onClick={(event) => {
            event.preventDefault();
            setOpensLeft(event.currentTarget.getBoundingClientRect().left > innerWidth / 2);
            setOpen(!isOpen);
          }}
        >
          <Icon name="more" />
        </summary>
        {isOpen && (
          <div class={opensLeft ? 'menu' : 'menu opens-right'}>
            {opener('rename')}
            <button class="btn bare" onClick={() => void withErrorToast(toggleHidden)()}>
              {isHidden ? t.show : t.hide}
            </button>
            {mergeTargetsOf(device, metric).length > 0 && opener('merge')}
            {mayDeleteReadings() && opener('deleteReadings')}
            {mayDeleteReadings() && opener('deleteMetric')}
          </div>
        )}
      </details>
      {OpenDialog && <OpenDialog {...props} onClose={() => setDialog(undefined)} />}
    </>
  );
}
