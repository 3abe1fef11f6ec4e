interface Groupable {
  readonly site: string | null;
  readonly tags: readonly string[];
}

/** The names of a device's groups. A device appears under each of its tags; null stands for no site or no tag. */
export function groupNamesOf({ site, tags }: Groupable, by: 'site' | 'tag'): readonly (string | null)[] {
  if (by === 'site') return [site];
  return tags.length === 0 ? [null] : tags;
}
