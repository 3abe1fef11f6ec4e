import { metricChangeSchema } from '../../../contracts/api/metrics.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { parseInput } from '../../../control/outcome.ts';
import { unitSymbol } from '../../../core/text/unit-symbol.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printWarnings, type OutputOptions } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export interface SetMetricOptions extends OutputOptions {
  readonly label?: string;
  readonly unit?: string;
  readonly hide?: boolean;
  readonly show?: boolean;
  readonly counter?: boolean;
  readonly mergeInto?: string;
}

const FIELD_NAMES = { merged_into: '--merge-into', display_unit: '--unit' };

const nullIfEmpty = (text: string | undefined) => (text === '' ? null : text);

export async function setMetric(device: string, metric: string, options: SetMetricOptions): Promise<void> {
  const { label, unit, hide, show, counter, mergeInto } = options;
  if (hide && show) throw new UsageFailure('give either --hide or --show');
  if ((label ?? unit ?? hide ?? show ?? counter ?? mergeInto) === undefined)
    throw new UsageFailure('nothing to change: give --label, --unit, --hide, --show, --counter or --merge-into');
  const given = {
    label: nullIfEmpty(label),
    display_unit: nullIfEmpty(unit),
    hidden: show ? false : hide,
    counter,
    merged_into: nullIfEmpty(mergeInto),
  };
  const change = unwrapOutcome(parseInput(metricChangeSchema, given), FIELD_NAMES);
  const outcome = await withCommandStores((stores) => changeMetric(stores, localOperator(), device, metric, change));
  const changed = unwrapOutcome(outcome, FIELD_NAMES);
  const facts = [
    changed.label === null ? 'has no label' : `has the label "${changed.label}"`,
    ...(changed.display_unit === undefined
      ? []
      : [`is shown in ${unitSymbol(changed.display_unit) || changed.display_unit}`]),
    ...(changed.counter === true || counter === false ? [changed.counter ? 'is a counter' : 'is no counter'] : []),
    changed.merged_into === null ? 'is not merged' : `is merged into ${changed.merged_into} up to ${changed.merged_at}`,
    changed.hidden ? 'and is hidden' : 'and is not hidden',
  ];
  printConfirmation(options, changed, `${metric} of ${device} ${facts.join(', ')}`);
  printWarnings(changed.warnings);
}
