import { configuredFields, mapFields } from './field-mapping.ts';
import { isObject, namedLeavesOf } from './json-fields.ts';
import { readStatedUnits } from './plain-fields.ts';
import type { DeviceReport, SourceContext, SourceField, SourceResult, SourceValue } from './source.ts';
import { UnreadValue } from './unread-value.ts';

/** The same id in every network server. Undefined for a missing or all-zero EUI. */
export function idOfEui(eui: string | undefined): string | undefined {
  return eui !== undefined && /^(?!0+$)[0-9a-f]{16}$/i.test(eui) ? `eui-${eui.toLowerCase()}` : undefined;
}

interface Uplink {
  /** The output of the network server's payload decoder, whose fields have no units. */
  readonly payload: unknown;
  readonly time: number | undefined;
  /** False for a frame with only MAC commands, or none. */
  readonly hasData: boolean;
  /** The values of a normalized payload. */
  readonly preset?: readonly SourceValue[];
  /** All fields of that payload. */
  readonly normalized?: readonly SourceField[];
}

export function mapUplink(
  device: DeviceReport,
  { payload, time, hasData, preset = [], normalized = [] }: Uplink,
  context: SourceContext,
): Omit<SourceResult, 'source'> {
  const decoded = isObject(payload) ? namedLeavesOf(payload) : [];
  const isDecoded = isObject(payload) && (hasData || decoded.length > 0);
  if (isDecoded || preset.length > 0) {
    const fields = configuredFields(device.hardwareId, context) ?? context.settings.defaultFields;
    const { unitOf, isStatement } = readStatedUnits(decoded);
    const read = isDecoded ? mapFields({ payload, fields, time, preset, unitOf }) : { values: preset };
    const ignores = (field: SourceField) => {
      if (field.value instanceof UnreadValue) return undefined;
      if (isStatement(field.field) || normalized.includes(field)) return 'metadata';
      return preset.some(({ value }) => value === field.value) ? 'duplicate' : undefined;
    };
    return { reports: [{ ...device, ...read }], dropped: [], fields: [...decoded, ...normalized], ignores };
  }
  if (!hasData)
    return { reports: [device], dropped: [{ code: 'not_a_reading', message: 'The uplink has no application data.' }] };
  const message = 'The uplink is not decoded. Set a payload formatter or codec in the network server.';
  return { reports: [device], dropped: [{ code: 'not_configured', message }] };
}
