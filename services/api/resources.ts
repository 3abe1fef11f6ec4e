import { BlindSpotDesk } from '../../control/blind-spots/blind-spot-desk.ts';
import { Contacts } from '../../control/devices/contacts.ts';
import { healthOf } from '../../control/health/monitor.ts';
import type { JobDesk } from '../../control/jobs/job-desk.ts';
import { RulesInForce } from '../../control/rules/rules-in-force.ts';
import type { Stores } from '../../control/stores.ts';
import { ZoneMembers } from '../../control/zones/zone-members.ts';
import type { KeyRing } from '../../platform/crypto/key-ring.ts';
import { addInvitationRoutes } from './accounts/invitation-routes.ts';
import { addCredentialRoutes } from './devices/credential-routes.ts';
import { addDeviceChangeRoutes } from './devices/device-changes.ts';
import { addDeviceFileRoutes } from './devices/device-files.ts';
import { addDeviceRoutes } from './devices/device-routes.ts';
import type { Operations } from './http/operation.ts';
import { Replays } from './http/replays.ts';
import { addAuditRoutes } from './audit/audit-routes.ts';
import { addBlindSpotRoutes } from './devices/blind-spot-routes.ts';
import { addJobRoutes } from './jobs/job-routes.ts';
import { addPlaceRoutes } from './places/place-routes.ts';
import type { AlertAccess } from './platform/alert-access.ts';
import { addDemoRoutes } from './platform/demo-routes.ts';
import { addHealthRoutes } from './platform/health-routes.ts';
import { addPlatformRoutes } from './platform/platform-routes.ts';
import { addBacktestRoutes } from './rules/backtest-routes.ts';
import { addRuleChangeRoutes } from './rules/rule-changes.ts';
import { addRuleRoutes } from './rules/rule-routes.ts';
import { addStatisticsRoutes } from './statistics/statistics-routes.ts';
import { addTokenRoutes } from './tokens/token-routes.ts';
import { addZoneChangeRoutes } from './zones/zone-changes.ts';
import { addZoneRoutes } from './zones/zone-routes.ts';

export interface ResourceStores extends Stores {
  readonly keyRing: KeyRing;
  readonly jobs: JobDesk;
}

/** What is about devices and figures. */
export function addResources(operations: Operations, given: ResourceStores, access: AlertAccess): void {
  const { database, redis, keyRing, jobs } = given;
  const stores = { database, redis, contacts: new Contacts(redis), rules: new RulesInForce(database) };
  addPlatformRoutes(operations, stores, access);
  addHealthRoutes(operations, healthOf(stores));
  addDemoRoutes(operations, stores);
  addDeviceFileRoutes(operations, stores, jobs);
  addDeviceRoutes(operations, stores);
  const blindSpots = new BlindSpotDesk(stores);
  const replays = new Replays(redis, keyRing);
  addDeviceChangeRoutes(operations, { ...stores, replays });
  addCredentialRoutes(operations, { ...stores, replays });
  addZoneRoutes(operations, stores);
  addZoneChangeRoutes(operations, stores);
  addAuditRoutes(operations, stores);
  addBlindSpotRoutes(operations, blindSpots);
  addPlaceRoutes(operations, stores);
  addRuleRoutes(operations, stores);
  addInvitationRoutes(operations, stores, replays);
  addTokenRoutes(operations, stores, replays);
  addRuleChangeRoutes(operations, { ...stores, replays });
  addBacktestRoutes(operations, jobs);
  addJobRoutes(operations, jobs);
  addStatisticsRoutes(operations, { ...stores, members: new ZoneMembers(database), blindSpots });
}
