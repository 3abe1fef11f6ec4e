const UNITS = ['bytes', 'kB', 'MB', 'GB', 'TB'] as const;

/** Formats a size with decimal (SI) units. */
export function formatBytes(bytes: number): string {
  const power = bytes < 1000 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log10(bytes) / 3));
  const value = bytes / 1000 ** power;
  return `${power === 0 ? value : value.toFixed(1)} ${UNITS[power] ?? ''}`;
}

export function isoDay(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(0, 10);
}
