import { useState } from 'preact/hooks';
import { useResource } from '../../api/use-resource.ts';
import { Field } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import {
  NO_POSITION,
  parseDegrees,
  splitPositionPair,
  toPoint,
  toPositionText,
  type PositionText,
} from './device-form.ts';
import './device-forms.css';

interface PositionFieldProps {
  readonly value: PositionText;
  readonly onChange: (value: PositionText) => void;
  readonly hint?: string | undefined;
  /** The device being placed, which the map leaves out. The map reloads the other devices when this changes. */
  readonly device: string;
}

/** An optional position, typed or picked on a map. A half or invalid position blocks the form's submission. */
export function PositionField({ value, onChange, hint, device }: PositionFieldProps) {
  const { lifeCycle: t, devices } = texts.value;
  const [hasMap, setHasMap] = useState(false);
  const mapModule = useResource(hasMap ? 'map' : undefined, () => import('./position-map.tsx'));
  const PositionMap = mapModule.data.value?.PositionMap;
  const isEmpty = value.lat.trim() === '' && value.lon.trim() === '';
  const degrees = (field: keyof PositionText, label: string, limit: number) => (
    <Field label={label}>
      <input
        class="input"
        autocomplete="off"
        value={value[field]}
        ref={(input) =>
          input?.setCustomValidity(
            isEmpty || parseDegrees(value[field], limit) !== undefined ? '' : t.degreesInvalid(limit),
          )
        }
        onInput={(event) => {
          const text = event.currentTarget.value;
          // Only on paste: while typing, a pair matches before it is complete.
          const pair = event.inputType === 'insertFromPaste' ? splitPositionPair(text) : undefined;
          onChange(pair ?? { ...value, [field]: text });
        }}
      />
    </Field>
  );
  return (
    <fieldset class="position-field">
      <legend>{t.position}</legend>
      <div class="field-pair">
        {degrees('lat', devices.latitude, 90)}
        {degrees('lon', devices.longitude, 180)}
      </div>
      {hint !== undefined && <small>{hint}</small>}
      <div class="toolbar">
        <button type="button" class="btn" onClick={() => setHasMap(!hasMap)}>
          {hasMap ? t.hideMap : t.pickOnMap}
        </button>
        {!isEmpty && (
          <button type="button" class="btn" onClick={() => onChange(NO_POSITION)}>
            {t.clearPosition}
          </button>
        )}
      </div>
      {hasMap && mapModule.error.value !== undefined && <p role="alert">{texts.value.now.noMap}</p>}
      {hasMap && PositionMap !== undefined && (
        <>
          <PositionMap device={device} point={toPoint(value)} onPick={(point) => onChange(toPositionText(point))} />
          <small>{t.mapHint}</small>
        </>
      )}
    </fieldset>
  );
}
