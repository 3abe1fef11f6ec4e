import type { RouteCoverage } from '../../../contracts/api/notifications.ts';
import { distinctRuleTitles } from '../../../core/detection/rules/rule-titles.ts';
import { findCoverage } from '../../../core/health/route-coverage.ts';
import type { Span } from '../../../core/health/week-minutes.ts';
import { successResult } from '../../../core/result.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { getHealthMonitor } from '../../system/health/monitor.ts';
import { loadRoutingRows, toNotificationRoutingState } from '../../system/health/read-routing.ts';
import { coverageAnalyserForZones } from '../../system/health/zone-view.ts';
import { loadRoutes } from './stored-route.ts';

const toWholeMinute = (time: string): number => Math.floor(Date.parse(time) / MINUTE_MS) * MINUTE_MS;

const toTimestamps = (spans: readonly Span[]): RouteCoverage['nobody'] =>
  spans.map(({ fromMs, toMs }) => ({ from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString() }));

/** When the alerts of the actor's zones notify somebody at once. */
export async function findRouteCoverage(
  { database, redis }: Stores,
  actor: Actor,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<Outcome<RouteCoverage>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  // Health's copy of the routes can be seconds old, and would not show the change that was just saved.
  const routing = toNotificationRoutingState(await loadRoutingRows(database));
  const routes = await loadRoutes(database, { zones: actor.zones });
  const { rows: allZones } = await database.query<{ id: string }>('SELECT id FROM zones');
  const snapshot = await getHealthMonitor({ database, redis }).snapshot();
  const model = coverageAnalyserForZones(snapshot.model, actor.zones);
  const coverage = findCoverage(
    {
      routing: { ...routing, routes },
      zones: actor.zones ?? allZones.map(({ id }) => id),
      rules: model.alerting.filter(({ status }) => status === 'Actual'),
      placesOf: (rule) => model.placesOf(rule),
    },
    { fromMs: toWholeMinute(from), toMs: toWholeMinute(to) },
  );
  const titles = distinctRuleTitles(model.registry.rules);
  return successResult({
    routes: [...coverage.routes].map(([id, spans]) => ({ id, spans: toTimestamps(spans) })),
    nobody: toTimestamps(coverage.nobody),
    partly: toTimestamps(coverage.partly),
    partly_rules: coverage.partlyRules.map(({ id }) => titles.get(id) ?? id),
  });
}
