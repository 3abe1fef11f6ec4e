import type { Limit } from '../../../contracts/api/limits.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { roundReading } from '../../../core/text/shown-numbers.ts';
import { valueSymbol } from '../../../core/text/unit-symbol.ts';
import { valueTexts } from '../../i18n/value.ts';
import { problemOf, type LimitDraft } from './limit-draft.ts';
import { describeEnd } from './limit-text.ts';
import type { Probe } from './probe.ts';

interface MarginFieldProps {
  readonly probe: Probe;
  readonly draft: LimitDraft;
  /** The draft as it would be saved. */
  readonly checked: Limit | undefined;
  readonly onChange: (fields: Partial<LimitDraft>) => void;
}

export function MarginField({ probe, draft, checked, onChange }: MarginFieldProps) {
  const t = valueTexts.value;
  if (draft.isExempt || typeof probe.value === 'boolean') return null;
  return (
    <div class="value-condition">
      <p>
        <label>
          {t.margin}
          <input
            class="input"
            value={
              draft.margin ??
              (checked?.margin === undefined
                ? ''
                : roundReading(displayIn(checked.unit, draft.unit).scale(checked.margin), draft.unit))
            }
            placeholder={t.defaultMargin}
            autocomplete="off"
            aria-invalid={problemOf(draft) === 'margin'}
            onInput={(event) => onChange({ margin: event.currentTarget.value })}
          />
          {valueSymbol(draft.unit)}
        </label>
      </p>
      <p class="soft">{checked && `${t.onceSaved} ${describeEnd(checked, probe)}`}</p>
    </div>
  );
}
