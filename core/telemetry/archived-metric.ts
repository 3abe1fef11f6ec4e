const ARCHIVED_NAME = /^(.+)\.before-\d+$/;
const MAX_NAME_LENGTH = 64;

/**
 * Names of metrics archived by a unit correction: `pressure.before-1` holds the readings of `pressure` from before the
 * correction.
 */
export const archivedMetricName = {
  /** Returns undefined if the name is not that of an archived metric. */
  originalOf(name: string): string | undefined {
    return ARCHIVED_NAME.exec(name)?.[1];
  },

  /** @param taken the device's existing metric names */
  next(metric: string, taken: ReadonlySet<string>): string {
    for (let number = 1; ; number += 1) {
      const suffix = `.before-${number}`;
      const name = `${metric.slice(0, MAX_NAME_LENGTH - suffix.length)}${suffix}`;
      if (!taken.has(name)) return name;
    }
  },
};
