import { voidsApi } from '../../../contracts/api/endpoints/voids.ts';
import type { MetricMerge } from '../../../contracts/api/metrics.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { correctionTexts } from '../../i18n/corrections.ts';
import { texts } from '../../i18n/texts.ts';
import { AsyncContent } from '../async-content.tsx';
import { ListRow, Panel } from '../layout.tsx';
import {
  changeMetric,
  describeVoidPeriod,
  formatTime,
  labelOf,
  mayChangeMetrics,
  mayDeleteReadings,
  undoVoid,
  type MetricProps,
} from './metric-actions.ts';
import './metric.css';

type DeviceProps = Omit<MetricProps, 'metric'>;

interface CorrectionsPanelProps extends DeviceProps {
  /** Limits the list to this metric, and those merged into it. */
  readonly metric?: string;
  /** The list is loaded again when this changes. */
  readonly revision: number;
}

const REFRESH_INTERVAL_MS = 30_000;

/** A device's voids and merges, each with Undo; nothing if it has none. */
export function CorrectionsPanel({ metric, revision, ...props }: CorrectionsPanelProps) {
  const { device } = props;
  const loaded = useResource(
    `${device.id} ${revision}`,
    (signal) => callApi(voidsApi.list, { params: { id: devicePathParam(device.id) }, signal }),
    REFRESH_INTERVAL_MS,
  );
  const merges = (device.merges ?? []).filter((each) => !metric || [each.metric, each.merged_into].includes(metric));
  const voids = (loaded.data.value?.items ?? []).filter(
    (each) =>
      each.device === device.id &&
      (!metric || each.metric === metric || merges.some((merge) => merge.metric === each.metric)),
  );
  if (voids.length + merges.length === 0 && loaded.error.value === undefined) return null;
  return (
    <Panel id="corrections" class="corrections" title={correctionTexts.value.title}>
      <AsyncContent from={loaded} keepsPrevious>
        {() => (
          <ul>
            {voids.map((each) => (
              <VoidRow key={each.id} {...props} deleted={each} />
            ))}
            {merges.map((each) => (
              <MergeRow key={each.metric} {...props} merge={each} />
            ))}
          </ul>
        )}
      </AsyncContent>
    </Panel>
  );
}

function VoidRow({ deleted, ...props }: DeviceProps & { readonly deleted: ReadingVoid }) {
  const { id, metric, reason, by, name, recorded_at: at } = deleted;
  const label = labelOf(props.device, metric);
  const title = `${label} · ${describeVoidPeriod(deleted)}`;
  const undo = async (): Promise<void> => {
    await undoVoid(props, id);
    showToast(correctionTexts.value.restored(label));
  };
  const description = [reason, name ?? by.replace(/^operator:/, ''), formatTime(at)].join(' · ');
  return (
    <ListRow icon="minus" {...{ title, description }}>
      {mayDeleteReadings() && <UndoButton of={title} undo={undo} />}
    </ListRow>
  );
}

function MergeRow({ merge, ...props }: DeviceProps & { readonly merge: MetricMerge }) {
  const t = correctionTexts.value;
  const { metric, merged_into: target, merged_at: at } = merge;
  const label = labelOf(props.device, metric);
  const title = t.merged(label, labelOf(props.device, target));
  const undo = async (): Promise<void> => {
    await changeMetric({ ...props, metric }, { merged_into: null });
    showToast(t.unmerged(label));
  };
  return (
    <ListRow icon="next" title={title} description={t.allUpTo(formatTime(at))}>
      {mayChangeMetrics(props.device) && <UndoButton of={title} undo={undo} />}
    </ListRow>
  );
}

function UndoButton({ of, undo }: { readonly of: string; readonly undo: () => Promise<void> }) {
  const label = texts.value.alert.undo;
  return (
    <button class="btn" aria-label={`${label}: ${of}`} onClick={() => void withErrorToast(undo)()}>
      {label}
    </button>
  );
}
