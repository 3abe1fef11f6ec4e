import type { DiscoveredSensor } from '../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { isUnreadState, isUnreadText, metricOfField } from './inbox/sent-values.ts';

interface TextChoicesProps {
  readonly sensor: DiscoveredSensor;
  readonly field: string;
  readonly fields: FieldMapping;
  readonly onChange: (fields: FieldMapping) => void;
  readonly onOptions: () => void;
}

/** The ways to store a text that was not understood. */
export function TextChoices({ sensor, field, fields, onChange, onOptions }: TextChoicesProps) {
  const t = gatewayTexts.value;
  const keep = (): void => onChange({ ...fields, [field]: [metricOfField(sensor, field, fields), KEEP_AS_TEXT] });
  const offer = (label: string, onClick: () => void) => (
    <button type="button" class="link" aria-label={`${label}: ${field}`} onClick={onClick}>
      {label}
    </button>
  );
  const isText = isUnreadText(sensor, field, fields);
  if (!isText && !isUnreadState(sensor, field)) return null;
  return (
    <>
      {offer(t.readAsState, onOptions)} {isText && offer(t.keepAsText, keep)}
    </>
  );
}
