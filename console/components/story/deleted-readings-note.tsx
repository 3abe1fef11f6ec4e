import { voidsApi } from '../../../contracts/api/endpoints/voids.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import type { TimeRange } from '../chart/chart-model.ts';
import { describeVoidPeriod } from '../metric/metric-actions.ts';

interface DeletedReadingsNoteProps {
  readonly device: string;
  readonly metrics: readonly string[];
  readonly range: TimeRange;
}

/** Explains why an alert's chart lacks readings that its facts are based on. */
export function DeletedReadingsNote({ device, metrics, range: [fromMs, toMs] }: DeletedReadingsNoteProps) {
  const loaded = useResource(device, (signal) =>
    callApi(voidsApi.list, { params: { id: devicePathParam(device) }, signal }),
  );
  const voids = (loaded.data.value?.items ?? []).filter(
    ({ metric, from, to }) =>
      metrics.includes(metric) && Date.parse(to) > fromMs && (from === null || Date.parse(from) < toMs),
  );
  return voids.map((each) => (
    <p key={each.id} class="soft small">
      {correctionTexts.value.leftOutOfChart(each.name ?? each.by.replace(/^operator:/, ''))} {describeVoidPeriod(each)}{' '}
      · {each.reason}
    </p>
  ));
}
