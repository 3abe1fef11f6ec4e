import type { Limit } from '../../../contracts/api/limits.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import { formatInUnit, formatUnrounded } from '../../format/measures.ts';
import { formatValue } from '../../format/values.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { showBound } from './limit-draft.ts';
import { displayUnitOfProbe, isInOtherUnit, type Probe } from './probe.ts';

/** @param value the probe's own, or one in its unit, such as a bound */
export function formatProbeValue(probe: Probe, value = probe.value): string {
  if (typeof value !== 'number') return formatValue(value, probe);
  return formatInUnit(value, displayUnitOfProbe(probe), userLocale.value.locale);
}

function formatBound(bound: number, limit: Limit, probe: Probe): string {
  const shown = isInOtherUnit(limit, probe) ? limit.unit : displayUnitOfProbe({ ...probe, limitUnit: limit.unit }).unit;
  return formatUnrounded(showBound(shown, limit.unit ?? probe.unit, bound), shown, userLocale.value.locale);
}

/** `An alert ends at 78.4 % or less.` Empty unless the limit compares numbers. */
export function describeEnd(limit: Limit, probe: Probe): string {
  const t = valueTexts.value.ends;
  const [lowest, highest] = [limit.recovers_above, limit.recovers_below].map((bound) =>
    bound === undefined ? undefined : formatBound(bound, limit, probe),
  );
  if (highest === undefined) return lowest === undefined ? '' : t.atLeast(lowest);
  return lowest === undefined ? t.atMost(highest) : t.between(lowest, highest);
}

/** `500 l in any 24 hours`, for a limit on consumption. */
export const withWindow = (amount: string, per: Limit['per']): string =>
  per === undefined ? amount : `${amount} ${limitTexts.value.conditions.inAny[per]}`;

/** `above 80 % for 30 min`, in the value's display unit. */
export function describeLimit(limit: Limit, probe: Probe): string {
  const { metric } = probe;
  const t = valueTexts.value;
  const { conditions } = limitTexts.value;
  if (limit.exempt) return t.exempt;
  if (limit.offline) return conditions.offline(formatDurationText(limit.duration_s));
  const format = (bound: number): string => formatBound(bound, limit, probe);
  const condition = [
    limit.state !== null && t.quoted(formatBoolean(limit.state === 'on', metric, texts.value)),
    limit.above !== null && conditions.above(withWindow(format(limit.above), limit.per)),
    limit.below !== null && conditions.below(format(limit.below)),
  ]
    .filter(Boolean)
    .join(` ${t.or} `);
  return limit.duration_s > 0 ? conditions.lasting(condition, formatDurationText(limit.duration_s)) : condition;
}

/** `for this device`, `for South building` or `for all devices`. */
export function describeSource({ limit_for: level }: Limit, site: string | null): string {
  const t = valueTexts.value.sources;
  return level === 'site' ? t.site(site) : t[level];
}

export const describeUnitMismatch = (limit: Limit, probe: Probe): string =>
  valueTexts.value.unitMismatch(describeLimit(limit, probe), formatProbeValue(probe));

function subjectOf({ offline, state, per }: Limit) {
  if (offline) return 'device';
  if (state !== null) return 'state';
  return per === undefined ? 'reading' : 'consumption';
}

/** The limit in force, as a sentence. */
export function describeLimitInForce(limit: Limit | null, probe: Probe, site: string | null): string {
  const t = valueTexts.value;
  if (limit === null) return t.noLimit;
  const source = describeSource(limit, site);
  if (!limit.enabled) return t.disabledLimit(source, describeLimit(limit, probe));
  if (limit.exempt) return t.exemptionInForce(source);
  if (isInOtherUnit(limit, probe)) return describeUnitMismatch(limit, probe);
  const raised = t.limitInForce(t.subjects[subjectOf(limit)], describeLimit(limit, probe), source);
  return `${raised} ${describeEnd(limit, probe)}`.trim();
}
