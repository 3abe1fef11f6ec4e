/**
 * A copy of a JSON value with the field `later` in every object, as a later release might write it.
 *
 * @param maps names of the objects whose keys are data, such as metric names
 */
export function withUnknownFields<T>(value: T, maps: readonly string[] = []): T {
  const extend = (name: string, each: unknown): unknown =>
    typeof each !== 'object' || each === null || Array.isArray(each) || maps.includes(name)
      ? each
      : { ...each, later: { since: 9 } };
  return JSON.parse(JSON.stringify(value), extend) as T;
}
