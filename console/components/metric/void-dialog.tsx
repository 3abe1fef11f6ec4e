import type { ComponentChildren } from 'preact';
import { voidsApi } from '../../../contracts/api/endpoints/voids.ts';
import { MAX_VOID_REASON_LENGTH, type VoidCheck, type VoidSelection } from '../../../contracts/api/voids.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { describeError } from '../../app/toast.tsx';
import { getFormText } from '../../format/form-data.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatValue } from '../../format/values.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { userLocale } from '../../i18n/texts.ts';
import { Dialog } from '../dialog.tsx';
import { TextField } from '../form.tsx';
import {
  describeVoidPeriod,
  findMetric,
  labelOf,
  type MetricProps,
  showWithUndo,
  undoVoid,
  type MetricDialogProps,
} from './metric-actions.ts';

interface VoidDialogProps extends MetricDialogProps {
  readonly title: string;
  readonly submitLabel: string;
  /** Empty to delete the metric; undefined while the fields give no period. */
  readonly bounds: Omit<VoidSelection, 'metric'> | undefined;
  readonly children?: ComponentChildren;
}

/** Asks for a reason, and says beforehand what will disappear and what will stay. */
export function VoidDialog({ title, submitLabel, bounds, children, onClose, ...props }: VoidDialogProps) {
  const t = correctionTexts.value;
  const { device, metric, onChanged } = props;
  const params = { id: devicePathParam(device.id) };
  const selection = { metric, ...bounds };
  const checked = useResource(bounds && JSON.stringify(selection), (signal) =>
    callApi(voidsApi.check, { params, body: selection, signal }),
  );
  const check = checked.current();
  const error = bounds && checked.error.value;
  const isMetric = bounds !== undefined && bounds.from === undefined;
  const merged = (device.merges ?? []).flatMap((merge) => (merge.merged_into === metric ? merge.metric : []));
  const save = async (form: FormData): Promise<void> => {
    const label = labelOf(device, metric);
    const added = await callApi(voidsApi.add, { params, body: { ...selection, reason: getFormText(form, 'reason') } });
    onChanged();
    showWithUndo(isMetric ? t.metricDeleted(label) : t.readingsDeleted(label), () => undoVoid(props, added.id));
  };
  const isEmpty = check?.readings === 0 && !isMetric;
  return (
    <Dialog {...{ title, submitLabel, onClose }} isSubmitDisabled={check === undefined || isEmpty} onSubmit={save}>
      {children}
      <TextField
        label={t.reason}
        hint={t.reasonHint}
        name="reason"
        required
        pattern=".*\S.*"
        maxLength={MAX_VOID_REASON_LENGTH}
      />
      <div class="void-effects" role="status">
        {bounds === undefined && <p>{t.invalidPeriod}</p>}
        {error !== undefined && <p>{describeError(error)}</p>}
        {check && (
          <p>
            <b>{describeVoidPeriod(check)}.</b> {check.readings === 0 ? t.noReadings : describeLoss(check, props)}{' '}
            {isMetric && t.metricDisappears}
          </p>
        )}
        {check && check.watched_by.length > 0 && <p class="flagged">{t.limitsStay}</p>}
        {check && Date.parse(check.to) > Date.now() && <p>{t.omitsLater}</p>}
        {merged.length > 0 && <p>{t.mergedStay(merged.map((name) => labelOf(device, name)).join(', '))}</p>}
        {check && !isEmpty && (
          <p>
            {check.alerts > 0 && t.alertsStay(check.alerts)} {t.willStay}
          </p>
        )}
      </div>
    </Dialog>
  );
}

function describeLoss({ readings, min, max }: VoidCheck, { device, metric }: MetricProps): string {
  const { locale } = userLocale.value;
  const [low, high] = [min, max].map((value) => (value === null ? '' : formatValue(value, findMetric(device, metric))));
  const extremes = low === high ? low : chartTexts.value.between(low ?? '', high ?? '');
  const count = formatNumber(readings, locale);
  return correctionTexts.value.willDisappear(count, readings === 1, extremes ? ` (${extremes})` : '');
}
