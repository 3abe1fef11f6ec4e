/**
 * The right-hand side of `column = …` for the selected values of a variable. Without a format, Grafana leaves a single
 * value unquoted. Without options, the list is empty, which `IN ()` does not accept.
 */
export const anySelected = (variable: string): string => `ANY(ARRAY[\${${variable}:sqlstring}]::text[])`;

/** The series of the row `m` of `metrics` in the dashboard's range, with about one point for each pixel. */
export const CALIBRATED_SERIES = `calibrated_series(m.device_id, m.name, $__timeFrom(), $__timeTo(), $__interval_ms * interval '1 millisecond')`;
