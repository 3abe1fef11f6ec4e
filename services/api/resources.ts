import { CoverageService } from '../../control/fleet/coverage/coverage-service.ts';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import { getHealthMonitor } from '../../control/system/health/monitor.ts';
import type { JobService } from '../../control/system/jobs/job-service.ts';
import { ActiveRuleCache } from '../../control/alerting/rules/active-rules.ts';
import type { Stores } from '../../control/stores.ts';
import { ZoneMembershipCache } from '../../control/fleet/zones/zone-membership.ts';
import type { KeyRing } from '../../platform/crypto/key-ring.ts';
import { addInvitationRoutes } from './identity/accounts/invitation-routes.ts';
import { addCredentialRoutes } from './fleet/credential-routes.ts';
import { addDeviceActionRoutes } from './fleet/device-actions.ts';
import { addDeviceChangeRoutes } from './fleet/device-changes.ts';
import { addDeviceImportExportRoutes } from './fleet/device-files.ts';
import { addDeviceRoutes } from './fleet/device-routes.ts';
import { addGatewayRoutes } from './fleet/gateway-routes.ts';
import type { OperationRouter } from './http/operation.ts';
import { IdempotencyStore } from './http/idempotency.ts';
import { addAuditRoutes } from './security/audit-routes.ts';
import { addCoverageRoutes } from './fleet/coverage-routes.ts';
import { addOverviewRoutes } from './fleet/overview-routes.ts';
import { addJobRoutes } from './system/jobs/job-routes.ts';
import { addPlaceRoutes } from './alerting/place-routes.ts';
import type { BroadcasterAuthModeDetector } from './system/alert-access.ts';
import { addDemoRoutes } from './system/demo-routes.ts';
import { addHealthRoutes } from './system/health-routes.ts';
import { addPlatformStatusRoutes } from './system/platform-routes.ts';
import { addBacktestRoutes } from './alerting/backtest-routes.ts';
import { addRuleChangeRoutes } from './alerting/rule-changes.ts';
import { addRuleRoutes } from './alerting/rule-routes.ts';
import { addStatisticsRoutes } from './system/statistics-routes.ts';
import { addApiTokenRoutes } from './identity/token-routes.ts';
import { addZoneChangeRoutes } from './fleet/zone-changes.ts';
import { addZoneRoutes } from './fleet/zone-routes.ts';

export interface ResourceStores extends Stores {
  readonly keyRing: KeyRing;
  readonly jobs: JobService;
}

/** Registers the routes for devices, zones, rules, tokens, jobs, health and statistics. */
export function addResourceRoutes(
  operations: OperationRouter,
  given: ResourceStores,
  access: BroadcasterAuthModeDetector,
): void {
  const { database, redis, keyRing, jobs } = given;
  const stores = { database, redis, contacts: new PresenceReader(redis), rules: new ActiveRuleCache(database) };
  addPlatformStatusRoutes(operations, stores, access);
  addHealthRoutes(operations, getHealthMonitor(stores));
  addDemoRoutes(operations, stores);
  addDeviceImportExportRoutes(operations, stores, jobs);
  addDeviceRoutes(operations, stores);
  const coverage = new CoverageService(stores);
  const idempotency = new IdempotencyStore(redis, keyRing);
  addDeviceChangeRoutes(operations, { ...stores, idempotency });
  addDeviceActionRoutes(operations, { ...stores, idempotency });
  addCredentialRoutes(operations, { ...stores, idempotency });
  addGatewayRoutes(operations, stores);
  addZoneRoutes(operations, stores);
  addZoneChangeRoutes(operations, stores);
  addAuditRoutes(operations, stores);
  addCoverageRoutes(operations, coverage);
  addOverviewRoutes(operations, stores);
  addPlaceRoutes(operations, stores);
  addRuleRoutes(operations, stores);
  addInvitationRoutes(operations, stores, idempotency);
  addApiTokenRoutes(operations, stores, idempotency);
  addRuleChangeRoutes(operations, { ...stores, idempotency });
  addBacktestRoutes(operations, jobs);
  addJobRoutes(operations, jobs, stores);
  addStatisticsRoutes(operations, { ...stores, zoneMembership: new ZoneMembershipCache(database), coverage });
}
