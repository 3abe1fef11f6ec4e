import type { DiscoveredSensor } from '../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { isUnreadText, metricOfField } from './inbox/sent-values.ts';

interface KeepAsTextProps {
  readonly sensor: DiscoveredSensor;
  readonly field: string;
  readonly fields: FieldMapping;
  readonly onChange: (fields: FieldMapping) => void;
}

export function KeepAsText({ sensor, field, fields, onChange }: KeepAsTextProps) {
  const t = gatewayTexts.value;
  if (!isUnreadText(sensor, field, fields)) return null;
  const keep = (): void => onChange({ ...fields, [field]: [metricOfField(sensor, field, fields), KEEP_AS_TEXT] });
  return (
    <button type="button" class="link" aria-label={`${t.keepAsText}: ${field}`} onClick={keep}>
      {t.keepAsText}
    </button>
  );
}
