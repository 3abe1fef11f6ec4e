import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { findDuplicateJsonKey } from '../../../core/telemetry/json-duplicate-keys.ts';
import { decodeText } from '../../../core/text/decode-text.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWrite } from '../../change-registry.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { importZones, type ImportedZones } from './import-zones.ts';

export interface ZoneFile {
  readonly name: string;
  readonly content: Uint8Array;
  /** GeoJSON property to derive zone ids from, instead of each feature's id or name. */
  readonly idProperty: string | undefined;
}

/** Imports all zones of a GeoJSON file atomically. */
export async function importZoneFile(
  stores: DatabaseStore,
  actor: Actor,
  { name, content, idProperty }: ZoneFile,
): Promise<Outcome<RegistryWrite<ImportedZones>>> {
  const text = decodeText(content);
  if (!text.ok) return rejectFile([`the file is ${text.error}`]);
  const json = parseJsonText(text.value);
  if (!json.ok) return rejectFile([`the file is not valid JSON: ${json.error}`]);
  const repeated = findDuplicateJsonKey(text.value);
  if (repeated !== undefined)
    return rejectFile([`the file has ${JSON.stringify(repeated)} twice in one object: keep one`]);
  const zones = parseZoneCollection(json.value, { idProperty, fileName: name.replace(/\.[^.]*$/, '') });
  if (!zones.ok) return rejectFile(zones.error);
  return await importZones(stores, actor, zones.value);
}

const rejectFile = (problems: readonly string[]) =>
  rejectWith(
    'schema-invalid',
    problems.join('; '),
    problems.map((detail) => ({ pointer: '/content', detail })),
  );
