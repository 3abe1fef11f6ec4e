import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import type { ServiceContext } from '../../../platform/lifecycle/run-service.ts';
import type { NotifierConfig } from '../config.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import { AlertMapCache } from './alert-map-cache.ts';
import type { MapRenderRequest } from './map-request.ts';
import { MapRenderer } from './map-renderer.ts';

interface MapsContext extends Pick<ServiceContext<NotifierConfig>, 'config' | 'log' | 'resources'> {
  readonly directory: RoutingDirectory;
  readonly registry: NotifierRegistryCache;
}

const WARM_UP_CHECK_INTERVAL_MS = 5000;
/** A warm-up map with a coast, towns and a label, so that it loads everything that a real map needs. */
const WARM_UP: MapRenderRequest = {
  centre: { lat: 16.4, lon: -98.4 },
  isEpicentre: true,
  footprints: [{ lat: 16.4, lon: -98.4, rings: [{ intensity: 3, radius_m: 200_000 }] }],
  named: [],
  votes: [{ name: 'Warm-up', position: { lat: 16.7, lon: -98.4 }, order: 1 }],
};

/** The rendering thread is warmed up after the start, and only once there are an earthquake rule and an email channel. */
export function createAlertMapCache({ config, log, resources, directory, registry }: MapsContext): AlertMapCache {
  const renderer = new MapRenderer();
  const render = async (request: MapRenderRequest): Promise<Buffer | undefined> => {
    clearInterval(timer);
    return await renderer.render(request).catch((error: unknown) => {
      log.warn({ err: error }, 'a map could not be rendered; emails are sent without it');
      return undefined;
    });
  };
  const warmUpIfNeeded = async (): Promise<void> => {
    if (![...directory.channels.values()].some(({ configuration }) => configuration.kind === 'email')) return;
    await registry.refresh();
    if ([...registry.rules.values()].some(({ rule }) => rule && isEarthquakeRule(rule))) await render(WARM_UP);
  };
  const timer = setInterval(() => void warmUpIfNeeded().catch(() => undefined), WARM_UP_CHECK_INTERVAL_MS).unref();
  resources.defer('map renderer', async () => {
    clearInterval(timer);
    await renderer.close();
  });
  return new AlertMapCache(render, config.TELLTALE_NOTIFIER_MAP_WAIT_MS);
}
