import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import { callApi } from '../../api/api.ts';
import { connectTexts } from '../../i18n/connect-stations.ts';
import { enableDetection } from '../rules/enable-detection.ts';
import { assessFeedGateway, type FeedProgress } from './feed-gateway.ts';
import type { Feed } from './feeds.ts';
import { loadRetiredStations } from './retired-stations.ts';

/** Adopts the chosen stations, trusts their gateway and switches detection on. A repeat does only what is missing. */
export async function connectStations(id: string, feeds: readonly Feed[]): Promise<void> {
  const params = { id };
  const { toAdopt } = await checkGateway(id, feeds);
  for (const sensor of toAdopt) await callApi(gatewaysApi.adopt, { params, body: { sensor, resume: true } });
  // Adopting many stations takes long enough for the gateway to change.
  await checkGateway(id, feeds);
  await callApi(gatewaysApi.trust, { params, body: { accept_unauthenticated_inputs: true } });
  await enableDetection();
}

/** @throws unless the gateway is online and has nothing but the plan's feeds and stations */
async function checkGateway(id: string, feeds: readonly Feed[]): Promise<FeedProgress> {
  const t = connectTexts.value;
  const gateway = await callApi(gatewaysApi.get, { params: { id } });
  if (gateway.state !== 'online' || gateway.status === null) throw new Error(t.offline);
  const progress = assessFeedGateway(gateway, feeds, await loadRetiredStations());
  const unplanned = [...progress.others, ...progress.unticked.map(({ sensor }) => sensor)];
  if (unplanned.length > 0) throw new Error(t.hasOthers(id, unplanned));
  return progress;
}
