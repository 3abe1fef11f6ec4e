import { useState } from 'preact/hooks';
import { correctionTexts } from '../../i18n/corrections.ts';
import type { TimeRange } from '../chart/chart-model.ts';
import { DeleteReadingsDialog } from './delete-dialogs.tsx';
import { mayDeleteReadings, type MetricProps } from './metric-actions.ts';
import './metric.css';

/** Offers an admin to delete the readings in a chart's zoomed range, or says how to select some. */
export function DeleteSelection({ range, ...props }: MetricProps & { readonly range: TimeRange | undefined }) {
  const t = correctionTexts.value;
  const [selected, setSelected] = useState<TimeRange>();
  if (!mayDeleteReadings()) return null;
  return (
    <div class="delete-selection">
      {range === undefined ? (
        <span class="soft">{t.dragHint}</span>
      ) : (
        <button class="btn" onClick={() => setSelected(range)}>
          {t.deleteSelected}
        </button>
      )}
      {selected && <DeleteReadingsDialog {...props} range={selected} onClose={() => setSelected(undefined)} />}
    </div>
  );
}
