import { useEffect, useRef, useState } from 'preact/hooks';
import { limitPeriodSchema } from '../../../core/detection/rules/limit-fields.ts';
import { TEMPERATURE_RANGES } from '../../../core/detection/rules/rule-templates.ts';
import { isOpening } from '../../../core/text/boolean-words.ts';
import { valueSymbol } from '../../../core/text/unit-symbol.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import { formatDisplayValue, formatSignificant } from '../../format/measures.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Select } from '../form.tsx';
import { convertTo, parseBound, PRESETS, SIDES, withPreset, type LimitDraft } from './limit-draft.ts';
import { isTemperature, type Probe } from './probe.ts';

const USUAL_DELAYS_S = [0, 60, 300, 600, 1800, 3600];
const CUSTOM_DELAY = 'custom';
const STATES = ['on', 'off'] as const;

interface FieldProps {
  readonly probe: Probe;
  readonly draft: LimitDraft;
  readonly onChange: (fields: Partial<LimitDraft>) => void;
}

/** "Alert me when…" */
export function ConditionFields(props: FieldProps) {
  const element = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    // On a touch screen, the keyboard would cover the chart.
    const isTouchScreen = matchMedia('(pointer: coarse)').matches;
    const isUserElsewhere = element.current?.closest('.value-body')?.contains(document.activeElement) === true;
    if (!isTouchScreen && !isUserElsewhere) element.current?.querySelector<HTMLElement>('input, select')?.focus();
  }, []);
  return (
    <div class="value-condition">
      <p ref={element}>
        <SubjectFields {...props} />
        <DelayField {...props} />
      </p>
      {isTemperature(props.probe) && <Presets {...props} />}
      {(props.probe.counter ?? props.draft.per) && <SubjectButton {...props} />}
    </div>
  );
}

function SubjectFields(props: FieldProps) {
  if (props.draft.isOffline) return <span>{valueTexts.value.alertWhen.offline}</span>;
  return typeof props.probe.value === 'boolean' ? <StateField {...props} /> : <BoundFields {...props} />;
}

function BoundFields({ draft, onChange }: FieldProps) {
  const t = valueTexts.value;
  const sides = draft.per === null ? SIDES : (['above'] as const);
  return (
    <>
      {sides.map((side) => (
        <label key={side}>
          {t.alertWhen[draft.per === null ? side : 'moreThan']}
          <input
            class="input"
            value={draft[side]}
            autocomplete="off"
            aria-invalid={Number.isNaN(parseBound(draft[side]))}
            onFocus={(event) => event.currentTarget.select()}
            onInput={(event) => onChange({ [side]: event.currentTarget.value })}
          />
          {valueSymbol(draft.unit)}
        </label>
      ))}
      {draft.per !== null && (
        <label>
          {t.alertWhen.usedIn}
          <Select
            value={draft.per}
            options={Object.entries(t.windows)}
            onValueChange={(per) => onChange({ per: limitPeriodSchema.parse(per) })}
          />
        </label>
      )}
    </>
  );
}

/** Switches between a limit on consumption and one on the reading. The numbers of one mean nothing for the other. */
function SubjectButton({ draft, onChange }: FieldProps) {
  const per = draft.per === null ? 'day' : null;
  return (
    <div class="value-presets">
      <button type="button" class="btn" onClick={() => onChange({ per, above: '', below: '', margin: '' })}>
        {valueTexts.value.limitInstead[per === null ? 'reading' : 'consumption']}
      </button>
    </div>
  );
}

function StateField({ probe: { metric }, draft, onChange }: FieldProps) {
  const t = valueTexts.value;
  return (
    <label>
      {isOpening(metric) ? t.alertWhen.is : t.alertWhen.shows}
      <Select
        value={draft.state ?? ''}
        options={STATES.map((state) => [state, formatBoolean(state === 'on', metric, texts.value)])}
        onValueChange={(chosen) => onChange({ state: STATES.find((state) => state === chosen) ?? null })}
      >
        <option value="">{t.chooseState}</option>
      </Select>
    </label>
  );
}

function DelayField({ draft, onChange }: FieldProps) {
  const t = valueTexts.value;
  const usual = USUAL_DELAYS_S.filter((seconds) => seconds > 0 || !draft.isOffline).map(formatDurationText);
  const [wantsCustom, setWantsCustom] = useState(!usual.includes(draft.delay));
  const choose = (delay: string): void => {
    setWantsCustom(delay === CUSTOM_DELAY);
    if (delay !== CUSTOM_DELAY) onChange({ delay });
  };
  return (
    <span>
      {draft.isOffline ? t.alertWhen.lastingAtLeast : t.alertWhen.lasting}
      <Select
        aria-label={t.delay}
        value={wantsCustom ? CUSTOM_DELAY : draft.delay}
        options={[...usual.map((delay) => [delay, delay] as const), [CUSTOM_DELAY, t.custom]]}
        onValueChange={choose}
      />
      {wantsCustom && (
        <input
          class="input"
          aria-label={t.customDelay}
          value={draft.delay}
          onInput={(event) => onChange({ delay: event.currentTarget.value })}
        />
      )}
    </span>
  );
}

function Presets({ draft, onChange }: FieldProps) {
  const t = valueTexts.value;
  const { locale } = userLocale.value;
  const unit = draft.unit ?? 'Cel';
  const describeRange = ({ min, max }: { readonly min: number; readonly max: number }): string =>
    limitTexts.value.range(
      formatSignificant(convertTo(unit, 'Cel', min), locale),
      formatDisplayValue(convertTo(unit, 'Cel', max), unit, locale),
    );
  return (
    <div class="value-presets">
      {PRESETS.map((preset) => (
        <button key={preset} type="button" class="btn" onClick={() => onChange(withPreset(draft, preset))}>
          {t.presets[preset]}, {describeRange(TEMPERATURE_RANGES[preset])}
        </button>
      ))}
    </div>
  );
}
