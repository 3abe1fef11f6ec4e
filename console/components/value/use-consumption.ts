import type { ConsumptionQuery } from '../../../contracts/api/consumption.ts';
import { metersApi } from '../../../contracts/api/endpoints/meters.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { startOfRange, type TimeRange } from '../../format/days.ts';
import type { ShownValue } from './shown-value.ts';

const REFRESH_MS = 15_000;

/** A counter's consumption today, and the bars of a period. Loads nothing for other values. */
export function useConsumption({ device, probe: { metric, counter }, revision }: ShownValue, period: TimeRange) {
  const params = { id: devicePathParam(device.id), metric };
  const loadBoth = async (signal: AbortSignal) => {
    const load = (query: ConsumptionQuery) => callApi(metersApi.getConsumption, { params, query, signal });
    // Without `from`, hours start at midnight, and months cover a year.
    const today = await load({ per: 'hour' });
    if (period === 'year') return { today, bars: await load({ per: 'month' }) };
    const from = new Date(startOfRange(period, serverNowMs(), today.time_zone)).toISOString();
    return { today, bars: await load({ per: period === 'day' ? 'hour' : 'day', from }) };
  };
  return useResource(counter && `${period} ${revision}`, loadBoth, REFRESH_MS);
}
