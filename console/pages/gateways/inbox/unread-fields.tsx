import { isPlainSender } from '../../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../../contracts/protocol/gateway.ts';
import { formatValue } from '../../../format/values.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { TextChoices } from '../text-choices.tsx';
import type { InboxRow } from './drafts.ts';

const MAX_SHOWN = 4;

interface UnreadField {
  readonly field: string;
  readonly value?: number | boolean | string | undefined;
  /** The gateway's explanation, in English. Absent for a field that only lacks a mapping. */
  readonly reason?: string;
}

/** The fields that would not be stored. A plain sender's `fields` are read without a mapping. */
export function unreadFieldsOf({ sensor, draft }: InboxRow): readonly UnreadField[] {
  if (draft.resume) return [];
  const explained = sensor.not_understood ?? [];
  const unmapped = (isPlainSender(sensor) ? [] : (sensor.fields ?? [])).filter(
    ({ field }) => ![...explained, ...sensor.values].some((each) => each.field === field),
  );
  const isUnmapped = ({ field }: UnreadField): boolean => !Object.hasOwn(draft.fields, field);
  // Mapping a field does not help if it has no value, such as `nan`, so such a field stays in the list.
  return [...explained.filter((each) => each.code === 'no_value' || isUnmapped(each)), ...unmapped.filter(isUnmapped)];
}

const formatField = ({ field, value }: UnreadField): string =>
  value === undefined ? field : `${field}: ${formatValue(value)}`;

const isNamedInReason = ({ field, reason }: UnreadField): boolean => reason?.startsWith(`${field} `) === true;

interface UnreadFieldsProps {
  readonly row: InboxRow;
  readonly onChange: (fields: FieldMapping) => void;
  readonly onOptions: () => void;
}

export function UnreadFields({ row, ...actions }: UnreadFieldsProps) {
  const t = gatewayTexts.value.inbox;
  const fields = unreadFieldsOf(row);
  const explained = fields.filter(({ reason }) => reason !== undefined).slice(0, MAX_SHOWN);
  const others = fields.filter((field) => !explained.includes(field));
  const mapping = new Map(Object.entries(row.draft.fields));
  const describeMapping = ({ field }: UnreadField): string => {
    const [metric, unit = null] = mapping.get(field) ?? [];
    if (metric === undefined) return '';
    return t.laterStoredAs(unit === null ? metric : `${metric} (${unit})`);
  };
  const choices = ({ field }: UnreadField) => (
    <TextChoices sensor={row.sensor} field={field} fields={row.draft.fields} {...actions} />
  );
  return (
    <>
      {explained.map((each) => (
        <p key={each.field} class="remark">
          <b>{t.unread}</b> {!isNamedInReason(each) && <code>{formatField(each)}</code>}{' '}
          <span lang="en">{each.reason}</span> {describeMapping(each)} {choices(each)}
        </p>
      ))}
      {others.length > 0 && (
        <p class="remark">
          <b>{t.notStored}</b>
          {others.map((each) => (
            <span key={each.field}>
              <code>{formatField(each)}</code> {choices(each)}
            </span>
          ))}
        </p>
      )}
    </>
  );
}
