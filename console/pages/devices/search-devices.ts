import type { DeviceOverview } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { callApi } from '../../api/api.ts';
import { MAX_TEXT_LENGTH } from './device-form.ts';

/** Page size when looking up a device: the search matches every id that contains the text. */
const SEARCH_LIMIT = 200;

export async function searchDevices(text: string, signal: AbortSignal): Promise<readonly DeviceOverview[]> {
  const query = { text: text.slice(0, MAX_TEXT_LENGTH), limit: SEARCH_LIMIT };
  return (await callApi(devicesApi.list, { query, signal })).items;
}
