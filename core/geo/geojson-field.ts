/** Reads an own field of an unvalidated value. Null, which GeoJSON uses for absent values, becomes undefined. */
export function geoJsonField(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
  const field: unknown = Reflect.get(value, name);
  return field ?? undefined;
}
