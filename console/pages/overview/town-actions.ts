import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { callApi } from '../../api/api.ts';
import { getFormText } from '../../format/form-data.ts';
import { overviewTexts } from '../../i18n/overview.ts';

/** Adds a relay, and a route that switches it on from intensity IV in the zone. */
export async function connectSiren(form: FormData, zone: string): Promise<void> {
  const [id, name] = [`siren-${Date.now().toString(36)}`, overviewTexts.value.town.sirenName];
  const preset = form.get('preset') === 'tasmota' ? 'tasmota' : 'shelly';
  await callApi(channelsApi.add, { body: { id, name, kind: 'webhook', preset, url: getFormText(form, 'url') } });
  await callApi(routesApi.add, {
    body: { id, name, kinds: ['quorum'], zones: [zone], min_intensity: 4, channels: [id] },
  });
}
