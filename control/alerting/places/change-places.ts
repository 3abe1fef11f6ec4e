import type { PoolClient } from 'pg';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { MAX_NAMED_PLACES, type PlaceInput } from '../../../contracts/operations/places.ts';
import { slugifyZoneId } from '../../../core/geo/zone-name.ts';
import type { NamedPlace } from '../../../core/places/place.ts';
import { successResult, failureResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { diffFields } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import type { AuditedChange } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { toApiPlace, listNamedPlaces, placeNotFound } from './list-places.ts';

/** Leaves room for a numeric suffix within the 64 characters of an id. */
const MAX_SLUG_LENGTH = 58;

export async function addPlace(
  stores: DatabaseStore,
  actor: Actor,
  input: PlaceInput,
): Promise<Outcome<RegistryWriteResult<Place>>> {
  return await changePlaces(stores, actor, async (client, places, version) => {
    if (places.some(({ name }) => isSameName(name, input.name))) return nameTaken(input.name);
    if (places.length >= MAX_NAMED_PLACES) {
      return errorOutcome('too-many-places', `there are already ${MAX_NAMED_PLACES} named places: delete one first`);
    }
    const id = freeId(input.name, places);
    await client.query(
      'INSERT INTO places (id, name, position, registry_version) VALUES ($1, $2, ST_Point($3, $4, 4326), $5)',
      [id, input.name, input.lon, input.lat, version],
    );
    return successResult({
      result: toApiPlace({ id, name: input.name, position: input }),
      audit: [{ action: 'place.add', subject: `place:${id}`, before: null, after: { ...input } }],
    });
  });
}

/** Renames or moves a place, keeping its id and rank. */
export async function changePlace(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  input: PlaceInput,
): Promise<Outcome<RegistryWriteResult<Place>>> {
  return await changePlaces(stores, actor, async (client, places, version) => {
    const place = places.find((each) => each.id === id);
    if (place === undefined) return placeNotFound(id);
    if (places.some((other) => other !== place && isSameName(other.name, input.name))) return nameTaken(input.name);
    await client.query(
      'UPDATE places SET name = $2, position = ST_Point($3, $4, 4326), registry_version = $5 WHERE id = $1',
      [id, input.name, input.lon, input.lat, version],
    );
    const changed = diffFields(toInput(place), input);
    return successResult({
      result: toApiPlace({ id, name: input.name, position: input }),
      audit: changed === undefined ? [] : [{ action: 'place.change', subject: `place:${id}`, ...changed }],
    });
  });
}

export async function deletePlace(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWriteResult<Place>>> {
  return await changePlaces(stores, actor, async (client, places) => {
    const place = places.find((each) => each.id === id);
    if (place === undefined) return placeNotFound(id);
    await client.query('DELETE FROM places WHERE id = $1', [id]);
    return successResult({
      result: toApiPlace(place),
      audit: [{ action: 'place.delete', subject: `place:${id}`, before: toInput(place), after: null }],
    });
  });
}

/** Named places appear on the public page and in every zone's warnings, so a change needs access to all zones. */
async function changePlaces(
  stores: DatabaseStore,
  actor: Actor,
  change: (
    client: PoolClient,
    places: readonly NamedPlace[],
    version: string,
  ) => Promise<Outcome<AuditedChange<Place>>>,
): Promise<Outcome<RegistryWriteResult<Place>>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeRegistry(
    stores,
    actor,
    { needs: 'operator' },
    async (client, version) => await change(client, await listNamedPlaces(client, actor), version),
  );
}

function freeId(name: string, places: readonly NamedPlace[]): string {
  const slug = (slugifyZoneId(name) ?? 'place').slice(0, MAX_SLUG_LENGTH);
  const taken = new Set(places.map(({ id }) => id));
  let id = slug;
  for (let suffix = 2; taken.has(id); suffix += 1) id = `${slug}-${suffix}`;
  return id;
}

const toInput = ({ name, position: { lat, lon } }: NamedPlace): PlaceInput => ({ name, lat, lon });
const isSameName = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
const nameTaken = (name: string) =>
  errorOutcome('place-exists', `a place named ${name} already exists: choose another name, or change that place`);
