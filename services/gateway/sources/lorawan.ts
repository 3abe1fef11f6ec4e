import { configuredFields, mapFields } from './field-mapping.ts';
import { isObject } from './json-fields.ts';
import type { DeviceReport, SourceContext, SourceResult } from './source.ts';

/** The same id in every network server. Undefined for a missing or all-zero EUI. */
export function idOfEui(eui: string | undefined): string | undefined {
  return eui !== undefined && /^(?!0+$)[0-9a-f]{16}$/i.test(eui) ? `eui-${eui.toLowerCase()}` : undefined;
}

/** Maps the output of a network server's payload decoder, whose fields have no units. */
export function mapDecodedUplink(
  device: DeviceReport,
  payload: unknown,
  time: number | undefined,
  context: SourceContext,
): Omit<SourceResult, 'source'> {
  if (!isObject(payload)) {
    const message = 'The uplink is not decoded. Set a payload formatter or codec in the network server.';
    return { reports: [device], dropped: [{ code: 'not_configured', message }] };
  }
  const fields = configuredFields(device.hardwareId, context) ?? context.settings.defaultFields;
  return mapFields({ device, payload, fields, time });
}
