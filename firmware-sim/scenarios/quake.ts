import { sensorNoiseAt } from '../ground-motion/noise.ts';
import { QuakeSchedule, type QuakeScheduleOptions } from '../ground-motion/quake-schedule.ts';
import { groundAccelerationAt } from '../ground-motion/shaking.ts';
import type { Scenario } from './scenario.ts';

export function createQuakeScenario(options: QuakeScheduleOptions): Scenario {
  const schedule = new QuakeSchedule(options);
  return {
    name: 'quake',
    accelerationAt: (site, timeUs) => {
      const [x, y, z] = sensorNoiseAt(options.seed, site.index, timeUs);
      const sum: [number, number, number] = [x, y, z];
      for (const quake of schedule.shakingAt(timeUs / 1000)) {
        const [qx, qy, qz] = groundAccelerationAt(site, quake, timeUs);
        sum[0] += qx;
        sum[1] += qy;
        sum[2] += qz;
      }
      return sum;
    },
    quakesUntil: (timeMs) => schedule.until(timeMs),
    shake: (originMs) => schedule.add(originMs),
  };
}
