import { toChannelColumns } from '../../../control/notifications/channels/configuration.ts';
import { serialiseRoute, type RouteRow } from '../../../control/notifications/routes/stored-route.ts';
import { toNotificationRoutingState, type RoutingRows } from '../../../control/system/health/read-routing.ts';
import { buildHealthReport, type HealthReport, type HealthViewer } from '../../../control/system/health/report.ts';
import type { HealthSnapshot, HealthStores } from '../../../control/system/health/snapshot.ts';
import { DeliverabilityChecker } from '../../../core/health/delivery.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import type { PipelineState } from '../../../core/health/pipeline.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { NOW_MS, ZONES, type Installation } from './installation.ts';
import { toFleetDevice } from './simulated-fleet.ts';

/** The report for an installation whose services all work. It reads no store unless a clock is wrong or a channel fails. */
export async function reportHealth(
  installation: Installation,
  states: DeviceStates,
  viewer: HealthViewer = { role: 'admin', zones: null },
): Promise<HealthReport> {
  const { rules, devices } = installation;
  const model = new RuleCoverageAnalyser({
    rules,
    unreadableRules: [],
    zones: new Map([...ZONES].map(([name, area]) => [name, { name, area }])),
    devices: devices.filter(({ habit }) => habit !== 'disabled').map(toFleetDevice),
    disabledDevices: devices.filter(({ habit }) => habit === 'disabled').map(toFleetDevice),
  });
  const routing = toNotificationRoutingState(toRoutingRows(installation));
  const snapshot: HealthSnapshot = {
    model,
    states,
    lastStates: states,
    routing,
    nowMs: NOW_MS,
    hasChannels: true,
    isStreamOnly: false,
    platform: [],
    pipeline: {} as PipelineState,
    probe: undefined,
    installation: {},
    gateways: [],
    delivery: new DeliverabilityChecker(routing, NOW_MS),
    clockOffsetsMs: new Map(),
  };
  return await buildHealthReport({} as HealthStores, snapshot, viewer);
}

function toRoutingRows({ routes, channels, accounts, stoppedMails }: Installation): RoutingRows {
  return {
    routes: routes.map(({ route, ...row }) => {
      const [definition, , minIntensity, tagFilter] = serialiseRoute(route) as [
        string,
        boolean,
        number | null,
        string | null,
      ];
      return {
        ...row,
        definition: JSON.parse(definition) as unknown,
        all_clear: true,
        min_intensity: minIntensity,
        tag_filter: JSON.parse(tagFilter ?? 'null') as NonNullable<RouteRow['tag_filter']> | null,
      };
    }),
    channels: channels.map(({ id, configuration, zones, state }) => ({
      id,
      name: id,
      version: 1,
      zones,
      disabled: state === 'disabled',
      ...toChannelColumns(configuration),
      failing_since: state === 'failing' ? new Date(NOW_MS).toISOString() : null,
      failure: null,
    })),
    accounts: accounts.map((each) => ({
      ...each,
      email_sealed: each.hasEmail ? 'x' : null,
      push: each.hasPush ? [1] : [],
    })),
    stoppedMails,
  };
}
