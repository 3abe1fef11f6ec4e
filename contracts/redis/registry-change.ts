import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/** A longer list would save the reader little. */
const MAX_LISTED_DEVICES = 5000;

/**
 * What a version of the projection changed, so that a large fleet need not be read again for one device's sake. It is
 * only a hint: it may be missing, and a reader may miss a version.
 */
const registryChangeSchema = z.object({
  from: z.string(),
  to: z.string(),
  /** Omitted if any device may have changed or gone. */
  devices: z.array(z.string()).optional(),
});

export function serialiseRegistryChange(from: string, to: string, devices: readonly string[] | undefined): string {
  const isListed = devices !== undefined && devices.length <= MAX_LISTED_DEVICES;
  return JSON.stringify({ from, to, ...(isListed && { devices }) });
}

/** The devices that changed between two versions; undefined if the record does not tell. */
export function changedDevicesOf(json: string | null, from: string | null, to: string | null): string[] | undefined {
  const change = json === null ? undefined : parseJsonWithSchema(registryChangeSchema, json);
  return change?.from === from && change.to === to ? change.devices : undefined;
}
