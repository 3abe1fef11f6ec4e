import type { Dashboard } from '@grafana/schema';
import { alertsDashboard } from './dashboards/alerts.ts';
import { fleetDashboard } from './dashboards/fleet.ts';
import { measurementsDashboard } from './dashboards/measurements.ts';
import { pipelineDashboard } from './dashboards/pipeline.ts';
import { securityDashboard } from './dashboards/security.ts';
import { wallDashboard } from './dashboards/wall.ts';

/** Dashboards by file name in deploy/grafana/dashboards. */
export const DASHBOARDS: Readonly<Record<string, Dashboard>> = {
  pipeline: pipelineDashboard,
  fleet: fleetDashboard,
  security: securityDashboard,
  alerts: alertsDashboard,
  measurements: measurementsDashboard,
  wall: wallDashboard,
};

export function formatDashboardJson(dashboard: Dashboard): string {
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}
