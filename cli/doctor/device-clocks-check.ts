import type { Pool } from 'pg';
import { CLOCK_OFF_MS } from '../../core/telemetry/clock-offset.ts';
import { loadClocksOff } from '../../control/devices/clocks-off.ts';
import { describeClocksOff, FURTHEST, SET_CLOCKS } from '../devices/describe-clocks.ts';
import { ok, warning, type Finding } from './finding.ts';

/** Detection goes by the times that devices give. */
export async function checkDeviceClocks(database: Pool): Promise<Finding> {
  const found = describeClocksOff(await loadClocksOff(database, FURTHEST));
  return found === undefined
    ? ok('device-clocks', `device clocks are accurate to within ${CLOCK_OFF_MS / 1000} s`)
    : warning('device-clocks', found, SET_CLOCKS);
}
