/** Placeholder gauge source for generating documentation, where only metric names and help texts are needed. */
export const PLACEHOLDER_GAUGES = new Proxy({}, { get: () => () => 0 }) as never;
