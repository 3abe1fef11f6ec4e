import { useRef } from 'preact/hooks';
import type { WatchedDevices as Watched } from '../../../contracts/api/rule-sets.ts';
import { metricPhraseOf } from '../../../core/text/metric-title.ts';
import { Age } from '../../components/age.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { unitSymbol } from '../../format/measures.ts';
import { formatValue } from '../../format/values.ts';
import { formulaTexts } from '../../i18n/formula.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { language } from '../../i18n/texts.ts';
import type { RuleDraft } from './definition.ts';
import { formatResult } from './formula/format-result.ts';
import { resultTypeOf } from './formula/formula-draft.ts';
import type { RuleCheck } from './rule-checks.tsx';

interface Props {
  readonly check: RuleCheck | undefined;
  readonly draft: RuleDraft;
}

/** The devices that a draft would watch, with their latest values or a formula's results, and those that it would skip. */
export function WatchedDevices({ check, draft }: Props) {
  // The list stays during the next check, so that the plot below does not move while its limit is dragged.
  const last = useRef({ watched: check?.watched, rule: draft });
  if (check !== undefined) last.current = { watched: check.watched, rule: draft };
  const { watched, rule } = last.current;
  if (watched === undefined) return null;
  return (
    <>
      {watched.skipped !== undefined && <SkippedList {...watched.skipped} />}
      {watched.items.length > 0 && <WatchedList watched={watched} rule={rule} />}
    </>
  );
}

function SkippedList({ items, total }: NonNullable<Watched['skipped']>) {
  const t = ruleFormTexts.value;
  return (
    <Panel title={t.skips(total)} aside={total > items.length && limitTexts.value.shownOf(items.length, total)}>
      <div class="warnings">
        {items.map(({ device, name, metric, unit, reason }) => (
          <p key={device} class="notice warning">
            <Icon name="moderate" />
            <span>
              <a href={`/devices/${encodeURIComponent(device)}`}>{name ?? device}</a>{' '}
              {t.skipCauses[reason](
                metricPhraseOf(metric, language.value),
                unit === '/' ? t.ratio : unitSymbol(unit) || String(unit),
              )}
            </span>
          </p>
        ))}
      </div>
    </Panel>
  );
}

function WatchedList({ watched, rule }: { readonly watched: Watched; readonly rule: RuleDraft }) {
  const t = limitTexts.value;
  const { items, total, outside, unchecked, unknown = 0 } = watched;
  const isCondition = resultTypeOf(rule) === 'condition';
  const describeOutside = isCondition ? formulaTexts.value.alreadyMet : t.alreadyOutside;
  return (
    <Panel
      title={outside > 0 ? describeOutside(outside) : t.watched}
      class="watched"
      aside={total > items.length && t.shownOf(items.length, total)}
    >
      <div class="warnings">
        {unchecked > 0 && <p>{t.unchecked(unchecked)}</p>}
        {unknown > 0 && <p>{formulaTexts.value.unknownFor(unknown)}</p>}
        {items.map(({ device, name, latest, result, is_outside: isOutside }) => (
          <p key={device} class={isOutside ? 'notice warning' : 'notice'}>
            <Icon name={isOutside ? 'moderate' : 'device'} />
            <span>
              <a href={`/devices/${encodeURIComponent(device)}`}>{name ?? device}</a>{' '}
              {rule['kind'] === 'formula' && (
                <>
                  <b>{formatResult(rule, result)}</b> {isOutside && !isCondition && t.isOutside}
                </>
              )}
              {latest !== null && (
                <>
                  <b>{formatValue(latest.value, latest)}</b> {isOutside && `${t.isOutside} `}· <Age at={latest.at} />
                </>
              )}
            </span>
          </p>
        ))}
      </div>
    </Panel>
  );
}
