interface Version {
  readonly version: number;
  readonly publishedMs: number;
}

/**
 * A restored alert log reuses version numbers, and a server's clock can be set back, so either one counts.
 *
 * @param known with the highest version number seen so far
 */
export const isNewerVersion = (next: Version, known: Version): boolean =>
  next.version > known.version || next.publishedMs > known.publishedMs;
