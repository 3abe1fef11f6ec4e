import type { Limit } from '../../../../contracts/api/limits.ts';
import { KEEP_AS_TEXT } from '../../../../core/telemetry/state-texts.ts';
import { Select, type SelectOption } from '../../../components/form.tsx';
import { Icon } from '../../../components/icon.tsx';
import { titleOf } from '../../../components/metric/metric-actions.ts';
import { formatSignificant, unitSymbol } from '../../../format/measures.ts';
import { formatValue } from '../../../format/values.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { userLocale } from '../../../i18n/texts.ts';
import { COMMON_UNITS } from '../sensor-dialog.tsx';
import { InheritedLimit } from './inherited-limit.tsx';
import type { SentValue } from './sent-values.ts';
import type { SharedUnit } from './share-unit.ts';

interface ValueLineProps {
  readonly sensor: string;
  readonly sent: SentValue;
  readonly limits: readonly Limit[] | undefined;
  readonly missed: string | undefined;
  readonly shared: SharedUnit;
  readonly onOptions: () => void;
}

/** Words whose opposite the gateway is sure to know. */
const PAIRED_WORD = /^\s*(?:on|off|open(?:ed)?|closed?|true|false|yes|no)\s*$/i;

/** The gateway's own unit comes first. `%` has two spellings, of which one is enough. */
function unitOptionsOf({ unit, unmapped, needsUnit = false }: SentValue): readonly SelectOption[] {
  const labelOf = (each: string): string => (each === '' ? gatewayTexts.value.inbox.noUnit : unitSymbol(each) || each);
  const units = [unmapped?.unit ?? '', ...COMMON_UNITS, unit ?? '', ''].filter((each) => each !== '' || !needsUnit);
  const unitsByLabel = new Map<string, string>();
  for (const each of units)
    if (!unitsByLabel.has(labelOf(each)) || each === unit) unitsByLabel.set(labelOf(each), each);
  return [...unitsByLabel].map(([label, each]) => [each, label]);
}

export function ValueLine({ sensor, sent, limits, missed, shared, onOptions }: ValueLineProps) {
  const t = gatewayTexts.value.inbox;
  const { metric, label = metric, field, value, unit, isGuessed, word } = sent;
  const isNumber = typeof value === 'number';
  const stored = isNumber ? formatSignificant(value, userLocale.value.locale) : formatValue(value, { metric });
  const isReworded = word !== undefined && word.toLowerCase() !== stored;
  const followers = shared.countFollowers();
  const alias = field === label ? metric : field;
  return (
    <div class={`metric${isGuessed ? ' guess' : ''}`}>
      <span>
        <bdi>{titleOf(metric, sent.label)}</bdi> {alias !== label && <code>{alias}</code>}
      </span>
      <b class={isNumber ? 'number' : undefined}>{isReworded ? word : stored}</b>
      {sent.unmapped === undefined ? (
        <span class="unit">
          {isNumber && unitSymbol(unit)}
          {unit === KEEP_AS_TEXT && t.keptAsText}
          {isReworded && t.countsAs(stored)}
        </span>
      ) : (
        <Select
          aria-label={(isGuessed ? t.guessedUnitOf : t.unitOf)(label, sensor)}
          value={unit ?? ''}
          options={unitOptionsOf(sent)}
          onValueChange={(chosen) => shared.choose(chosen === '' ? null : chosen)}
        />
      )}
      <span class="doubt">
        {isGuessed && (
          <>
            <Icon name="unknown" /> {t.guessed}
          </>
        )}
      </span>
      <InheritedLimit limits={limits} sent={sent} missed={missed} />
      {word !== undefined && !PAIRED_WORD.test(word) && (
        <p class="remark">
          {t.otherState}
          <button type="button" class="link" onClick={onOptions}>
            {t.nameStates}
          </button>
        </p>
      )}
      {followers > 0 && (
        <p class="remark" role="status">
          {t.alsoSet(followers)}
          <button type="button" class="link" onClick={shared.release}>
            {t.onlyThis}
          </button>
        </p>
      )}
    </div>
  );
}
