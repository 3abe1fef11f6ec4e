/**
 * Fleets of at least this size are clustered. Smaller ones are drawn individually, so that no offline device is hidden
 * in a cluster.
 */
export const MIN_DEVICES_TO_CLUSTER = 400;
