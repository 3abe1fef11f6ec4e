import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { placeInputSchema } from '../../../contracts/operations/places.ts';
import { parseInput } from '../../../control/outcome.ts';
import { addPlace, changePlace, deletePlace } from '../../../control/alerting/places/change-places.ts';
import { toApiPlace, listNamedPlaces, placeNotFound } from '../../../control/alerting/places/list-places.ts';
import { parsePosition, type PositionOptions } from '../../fleet/devices/position-option.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export interface PlaceOptions extends PositionOptions, OutputOptions {
  readonly name?: string;
}

export async function runAddPlace(name: string, options: PlaceOptions): Promise<void> {
  const { lat, lon } = parsePosition(options);
  const input = unwrapOutcome(parseInput(placeInputSchema, { name, lat, lon }), { name: 'the name' });
  const place = await applyRegistryChange((stores) => addPlace(stores, localOperator(), input));
  printConfirmation(options, toJson(place), `added the place ${place.id}`);
}

export async function runChangePlace(id: string, options: PlaceOptions): Promise<void> {
  const moved = parsePosition(options);
  const place = await applyRegistryChange(async (stores) => {
    const stored = (await listNamedPlaces(stores.database, localOperator())).find((each) => each.id === id);
    if (stored === undefined) return placeNotFound(id);
    const { lat = stored.position.lat, lon = stored.position.lon } = moved;
    const input = parseInput(placeInputSchema, { name: options.name ?? stored.name, lat, lon });
    return input.ok ? await changePlace(stores, localOperator(), id, input.value) : input;
  });
  printConfirmation(options, toJson(place), `changed the place ${place.id}`);
}

export async function runRemovePlace(id: string, options: OutputOptions): Promise<void> {
  await applyRegistryChange((stores) => deletePlace(stores, localOperator(), id));
  printConfirmation(options, { place: id, deleted: true }, `deleted the place ${id}`);
}

export async function runListPlaces(options: OutputOptions): Promise<void> {
  const named = await withCommandStores(({ database }) => listNamedPlaces(database, localOperator()));
  const places = named.map(toApiPlace).map(toJson);
  const rows = places.map(({ place, name, lat, lon }) => [place, name, String(lat), String(lon)]);
  const lines = places.length === 0 ? ['no named places'] : formatTable(['place', 'name', 'lat', 'lon'], rows);
  printResult(options, { places }, lines);
}

function toJson({ id, name, position: { coordinates } }: Place) {
  return { place: id, name, lat: coordinates[1], lon: coordinates[0] };
}
