import type { Limit } from '../../../../contracts/api/limits.ts';
import { Select, type SelectOption } from '../../../components/form.tsx';
import { Icon } from '../../../components/icon.tsx';
import { formatSignificant, unitSymbol } from '../../../format/measures.ts';
import { formatValue } from '../../../format/values.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { userLocale } from '../../../i18n/texts.ts';
import { COMMON_UNITS } from '../sensor-dialog.tsx';
import { InheritedLimit } from './inherited-limit.tsx';
import type { SentValue } from './sent-values.ts';

interface ValueLineProps {
  readonly sensor: string;
  readonly sent: SentValue;
  readonly limits: readonly Limit[] | undefined;
  readonly missed: string | undefined;
  readonly onUnit: (unit: string | null) => void;
}

/** The gateway's own unit comes first. `%` has two spellings, of which one is enough. */
function unitOptionsOf({ unit, unmapped, needsUnit = false }: SentValue): readonly SelectOption[] {
  const labelOf = (each: string): string => (each === '' ? gatewayTexts.value.inbox.noUnit : unitSymbol(each) || each);
  const units = [unmapped?.unit ?? '', ...COMMON_UNITS, unit ?? '', ''].filter((each) => each !== '' || !needsUnit);
  const unitsByLabel = new Map<string, string>();
  for (const each of units)
    if (!unitsByLabel.has(labelOf(each)) || each === unit) unitsByLabel.set(labelOf(each), each);
  return [...unitsByLabel].map(([label, each]) => [each, label]);
}

export function ValueLine({ sensor, sent, limits, missed, onUnit }: ValueLineProps) {
  const t = gatewayTexts.value.inbox;
  const { metric, field, value, unit, isGuessed, word } = sent;
  const isNumber = typeof value === 'number';
  const stored = isNumber ? formatSignificant(value, userLocale.value.locale) : formatValue(value, { metric });
  const isReworded = word !== undefined && word.toLowerCase() !== stored;
  return (
    <div class={`metric${isGuessed ? ' guess' : ''}`}>
      <span>
        {metric} {field !== metric && <code>{field}</code>}
      </span>
      <b class={isNumber ? 'number' : undefined}>{isReworded ? word : stored}</b>
      {sent.unmapped === undefined ? (
        <span class="unit">
          {isNumber && unitSymbol(unit)}
          {isReworded && t.countsAs(stored)}
        </span>
      ) : (
        <Select
          aria-label={(isGuessed ? t.guessedUnitOf : t.unitOf)(metric, sensor)}
          value={unit ?? ''}
          options={unitOptionsOf(sent)}
          onValueChange={(chosen) => onUnit(chosen === '' ? null : chosen)}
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
    </div>
  );
}
