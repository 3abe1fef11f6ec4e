import type { TownSetup } from '../../../contracts/api/overview.ts';
import { RELAY_PRESETS } from '../../../contracts/operations/siren-channels.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { PUBLIC_DRILL_RULE } from '../../../core/residents/audience.ts';
import { CHANNEL_VIA_SQL } from '../../notifications/channels/configuration.ts';
import type { Stores } from '../../stores.ts';
import { getHealthMonitor } from '../../system/health/monitor.ts';

const REACH_M = 300_000;

/** `siren` is whether one of the sirens that get the town's earthquakes works; null without any. */
const SELECT_TOWN = `
  SELECT p.id, p.name, z.id AS zone, ST_Y(p.position::geometry) AS lat, ST_X(p.position::geometry) AS lon, (
    SELECT bool_or(c.failing_since IS NULL) FROM channels c JOIN routes r ON r.definition->'channels' ? c.id
    WHERE NOT c.disabled AND NOT r.disabled AND r.definition->'status' ? 'Actual' AND NOT r.definition ? 'tags'
      AND (${CHANNEL_VIA_SQL} = 'mqtt' OR ${CHANNEL_VIA_SQL} = ANY($1))
      AND coalesce(r.definition->'kinds' ? 'quorum', true) AND coalesce(r.definition->'rules' ?| $2, true)
      AND coalesce(r.definition->'zones' ?| ARRAY(SELECT id FROM zones WHERE ST_Covers(area, p.position::geometry)), true)) AS siren
  FROM places p LEFT JOIN zones z ON ST_Covers(z.area, p.position::geometry)
  ORDER BY z.id IS NULL, p.rank, z.id <> p.id, ST_Area(z.area) LIMIT 1`;

type Town = NonNullable<TownSetup['town']> & Position & { siren: boolean | null };

/** How far the installation is from warning its town. For global admins. */
export async function loadTownSetup(stores: Stores): Promise<TownSetup> {
  const { database } = stores;
  const drills = await database.query('SELECT FROM alerts WHERE rule_id = $1 LIMIT 1', [PUBLIC_DRILL_RULE]);
  const { rules, snapshot } = await getHealthMonitor(stores).report();
  const networks = rules.flatMap(({ rule, canFire }) =>
    rule.kind === 'quorum' && rule.status === 'Actual' && isEarthquakeRule(rule)
      ? { id: rule.id, canFire, ...snapshot.model.networkOf(rule) }
      : [],
  );
  const [town] = (await database.query<Town>(SELECT_TOWN, [RELAY_PRESETS, networks.map(({ id }) => id)])).rows;
  const states = networks.map(({ canReachQuorum, findings, stations, canFire }) => {
    if (!canReachQuorum) return findings.some(({ code }) => code === 'gateway-votes') ? 'untrusted' : 'few';
    if (town && stations.every(({ position }) => distanceM(position, town) > REACH_M)) return 'far';
    return canFire === 'yes' ? 'done' : 'stopped';
  });
  return {
    town: town ? { id: town.id, name: town.name, zone: town.zone } : null,
    stations: states.includes('done') ? 'done' : (states[0] ?? 'off'),
    siren: town?.siren ? 'done' : town?.siren === false ? 'failing' : 'todo',
    has_drill: drills.rows.length > 0,
  };
}
