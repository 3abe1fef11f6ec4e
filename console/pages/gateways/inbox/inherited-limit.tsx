import type { Limit } from '../../../../contracts/api/limits.ts';
import { converterBetween, storedUnitOf } from '../../../../core/telemetry/unit-conversion.ts';
import { Icon } from '../../../components/icon.tsx';
import { withWindow } from '../../../components/value/limit-text.ts';
import { formatBoolean } from '../../../format/booleans.ts';
import { formatDisplayValue } from '../../../format/measures.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { limitTexts } from '../../../i18n/limits.ts';
import { texts, userLocale } from '../../../i18n/texts.ts';
import type { SentValue } from './sent-values.ts';

/** Converts from the limit's unit to the value's. As in detection, a limit without one is in the stored unit, and a value in the limit's. */
const converterOf = (limit: Limit, { unit }: SentValue) =>
  converterBetween(limit.unit ?? storedUnitOf(unit ?? '')?.unit ?? unit ?? '', unit ?? limit.unit ?? '');

function describeLimit(limit: Limit, sent: SentValue): string {
  const t = gatewayTexts.value.inbox;
  const { locale } = userLocale.value;
  if (limit.exempt) return t.exempt;
  if (limit.state !== null)
    return limitTexts.value.alertsOn(formatBoolean(limit.state === 'on', sent.metric, texts.value));
  const format = (bound: number): string => {
    const own = formatDisplayValue(bound, limit.unit, locale);
    const converted = converterOf(limit, sent)?.convert(bound) ?? bound;
    return converted === bound ? own : `${own} (${formatDisplayValue(converted, sent.unit, locale)})`;
  };
  if (limit.below === null) return limit.above === null ? '' : t.above(withWindow(format(limit.above), limit.per));
  return limit.above === null ? t.below(format(limit.below)) : t.outside(format(limit.below), format(limit.above));
}

/** What would surprise the user after the adoption. */
function warningOf(limit: Limit, sent: SentValue): string | undefined {
  const t = gatewayTexts.value.inbox;
  if (limit.exempt || typeof sent.value === 'string') return undefined;
  if (limit.state !== null) return Boolean(sent.value) === (limit.state === 'on') ? t.beyond : undefined;
  const converter = converterOf(limit, sent);
  if (converter === undefined) return t.otherQuantity;
  const isAbove = !limit.per && limit.above !== null && Number(sent.value) > converter.convert(limit.above);
  const isBelow = limit.below !== null && Number(sent.value) < converter.convert(limit.below);
  if (isAbove || isBelow) return t.beyond;
  // Such a limit was probably set for numbers that were stored as they came.
  return limit.unit === null && sent.proposedUnit !== undefined && converter.convert(1) !== 1 ? t.unitless : undefined;
}

export function LimitSource({ limit }: { readonly limit: Limit }) {
  const t = gatewayTexts.value.inbox;
  return <span class="origin">{limit.limit_for === 'site' ? t.fromSite : limitTexts.value.allDevices}</span>;
}

interface InheritedLimitProps {
  /** Those that apply to the row, as the API resolves them; undefined if they are not known. */
  readonly limits: readonly Limit[] | undefined;
  readonly sent: SentValue;
  /** The metric of a limit that another name would give it. */
  readonly missed: string | undefined;
}

export function InheritedLimit({ limits, sent, missed }: InheritedLimitProps) {
  if (missed !== undefined)
    return (
      <span class="limit">
        <span class="doubt">
          <Icon name="moderate" /> {gatewayTexts.value.inbox.missedLimit(missed)}
        </span>
      </span>
    );
  const limit = limits?.find(({ metric }) => metric === sent.metric);
  if (limit === undefined) return <span class="limit none">{limits && gatewayTexts.value.inbox.noLimit}</span>;
  const warning = warningOf(limit, sent);
  return (
    <span class="limit">
      {describeLimit(limit, sent)} <LimitSource limit={limit} />{' '}
      {warning !== undefined && (
        <span class="doubt">
          <Icon name="moderate" /> {warning}
        </span>
      )}
    </span>
  );
}
