const ACCELERATION_NAME = /^(acc|accel|acceleration)([_.-]?[xyzen])?$/i;

/** A metric without a unit is treated as acceleration if its name matches. */
export const isAccelerationName = (metric: string): boolean => ACCELERATION_NAME.test(metric);
