import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/** A longer list would save the reader little. */
const MAX_LISTED = 5000;

/**
 * What a version of the projection changed, so that a large fleet need not be read again for one device's sake. It is
 * only a hint: it may be missing, and a reader may miss a version.
 */
const registryChangeSchema = z.object({
  from: z.string(),
  to: z.string(),
  /** Omitted if any device may have changed or gone. */
  devices: z.array(z.string()).optional(),
  /** Omitted if any rule may have changed or gone. */
  rules: z.array(z.string()).optional(),
});

type Ids = readonly string[] | undefined;

export function serialiseRegistryChange(from: string, to: string, devices: Ids, rules?: Ids): string {
  const ifShort = (ids: Ids): Ids => (ids !== undefined && ids.length <= MAX_LISTED ? ids : undefined);
  return JSON.stringify({ from, to, devices: ifShort(devices), rules: ifShort(rules) });
}

/** The rules to read again for the version `to`, having read `known`. Undefined if the record does not tell. */
export function changedRulesOf(json: string | null, known: string | null, to: string | null): string[] | undefined {
  const change = json === null ? undefined : parseJsonWithSchema(registryChangeSchema, json);
  return change?.to === to && (known === change.from || known === to) ? change.rules : undefined;
}

/** The devices that changed between two versions; undefined if the record does not tell. */
export function changedDevicesOf(json: string | null, from: string | null, to: string | null): string[] | undefined {
  const change = json === null ? undefined : parseJsonWithSchema(registryChangeSchema, json);
  return change?.from === from && change.to === to ? change.devices : undefined;
}
