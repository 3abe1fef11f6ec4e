import { waitUntilAlertsPersisted } from '../../../control/alerting/alerts/wait-for-stored-alerts.ts';
import { exportEvents } from '../../../control/seismic/events/export-events.ts';
import { searchEvents, type EventFilter } from '../../../control/seismic/events/search-events.ts';
import type { InventoryStores } from '../../../control/seismic/inventory.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import { CATALOG_NAME, EVENT_ID_PREFIX, MAGNITUDE_TYPE } from '../../../core/seismic-formats/catalog-event.ts';
import { element, XML_DECLARATION } from '../../../core/seismic-formats/xml.ts';
import type { FdsnService } from './fdsn-service.ts';
import {
  AREA_PARAMETERS,
  booleanParameter,
  choiceParameter,
  integerParameter,
  numberParameter,
  textParameter,
  TIME_PARAMETERS,
  timeParameter,
  withAlias,
  withDefault,
  type ParameterValues,
} from './parameters.ts';

const MAX_INT = 2 ** 31 - 1;

const PARAMETERS = {
  ...TIME_PARAMETERS,
  ...AREA_PARAMETERS,
  mindepth: numberParameter('Minimum depth in kilometres', -10_000, 10_000),
  maxdepth: numberParameter('Maximum depth in kilometres', -10_000, 10_000),
  minmagnitude: withAlias('minmag', numberParameter('Minimum magnitude', -100, 100)),
  maxmagnitude: withAlias('maxmag', numberParameter('Maximum magnitude', -100, 100)),
  magnitudetype: withAlias('magtype', textParameter(`Magnitude type, which is always ${MAGNITUDE_TYPE}`)),
  eventtype: textParameter('Event types, separated by commas (earthquake, or "not existing" if cancelled)'),
  eventid: textParameter("An alert's id or an event's publicID"),
  catalog: textParameter(`Catalogue, which is always ${CATALOG_NAME}`),
  contributor: textParameter(`Contributor, which is always ${CATALOG_NAME}`),
  updatedafter: timeParameter('Only events that changed after this time'),
  includearrivals: withDefault('false', booleanParameter('Whether to include picks and arrivals')),
  includeallorigins: withDefault('false', booleanParameter('No effect: an event has only its latest origin')),
  includeallmagnitudes: withDefault('false', booleanParameter('No effect: an event has only its latest magnitude')),
  orderby: withDefault('time', choiceParameter('Order', ['time', 'time-asc', 'magnitude', 'magnitude-asc'])),
  limit: integerParameter('Maximum number of events', 1, MAX_INT),
  offset: withDefault('1', integerParameter('Number of the first event to return', 1, MAX_INT)),
  format: withDefault('xml', choiceParameter('QuakeML or text', ['xml', 'text'])),
};

const listOf = (name: string): string =>
  `${XML_DECLARATION}${element(`${name}s`, element(name, CATALOG_NAME)).markup}\n`;

export const createEventService = (stores: Stores & InventoryStores): FdsnService<typeof PARAMETERS> => ({
  name: 'event',
  version: '1.2.0',
  summary: 'Get earthquakes as QuakeML or text',
  parameters: PARAMETERS,
  mediaTypes: ['application/xml', 'text/plain'],
  documents: { catalogs: listOf('Catalog'), contributors: listOf('Contributor') },
  query: async ({ actor, parameters }) => {
    const filter = filterOf(parameters);
    if (filter === undefined) return successResult(null);
    await waitUntilAlertsPersisted(stores);
    const ids = await searchEvents(stores.database, actor, filter);
    if (!ids.ok) return ids;
    if (ids.value.length === 0) return successResult(null);
    const { format, includearrivals } = parameters;
    return successResult({
      mediaType: `${format === 'xml' ? 'application/xml' : 'text/plain'}; charset=utf-8`,
      body: exportEvents(stores, actor, { ids: ids.value, format, withPicks: includearrivals && format === 'xml' }),
    });
  },
});

/** Whether a comma-separated list is absent, a wildcard, or names the value. */
function allows(list: string | undefined, value: string): boolean {
  const given = list?.split(',').map((each) => each.trim().toLowerCase());
  return given?.some((each) => ['*', 'all', 'preferred', value.toLowerCase()].includes(each)) ?? true;
}

/** Returns undefined if no event can match. */
function filterOf(given: ParameterValues<typeof PARAMETERS>): EventFilter | undefined {
  const [standing, cancelled] = [allows(given.eventtype, 'earthquake'), allows(given.eventtype, 'not existing')];
  const isOurs = allows(given.catalog, CATALOG_NAME) && allows(given.contributor, CATALOG_NAME);
  if (!isOurs || !allows(given.magnitudetype, MAGNITUDE_TYPE) || !(standing || cancelled)) return undefined;
  const { latitude: lat = 0, longitude: lon = 0, minradius, maxradius } = given;
  const metres = (km: number | undefined) => (km === undefined ? undefined : Math.round(km * 1e6) / 1000);
  return {
    id: given.eventid?.toLowerCase().replace(EVENT_ID_PREFIX, ''),
    timeMs: [given.starttime, given.endtime],
    latitude: [given.minlatitude, given.maxlatitude],
    longitude: [given.minlongitude, given.maxlongitude],
    circle: { lat, lon, radiusDeg: [minradius, maxradius] },
    depthM: [metres(given.mindepth), metres(given.maxdepth)],
    magnitude: [given.minmagnitude, given.maxmagnitude],
    updatedAfterMs: given.updatedafter,
    isCancelled: standing === cancelled ? undefined : cancelled,
    order: given.orderby,
    limit: given.limit,
    skip: given.offset - 1,
  };
}
