import type { FastifyInstance } from 'fastify';
import { ActiveRuleCache } from '../../control/alerting/rules/active-rules.ts';
import { CoverageService } from '../../control/fleet/coverage/coverage-service.ts';
import { FleetSnapshots } from '../../control/fleet/devices/fleet-snapshots.ts';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import { ZoneMembershipCache } from '../../control/fleet/zones/zone-membership.ts';
import type { PasswordStores } from '../../control/identity/accounts/password-stores.ts';
import type { ChannelStores } from '../../control/notifications/channels/stored-channel.ts';
import type { Stores } from '../../control/stores.ts';
import type { JobService } from '../../control/system/jobs/job-service.ts';
import type { GeoIpLookup } from '../../platform/geoip/geoip-lookup.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { openSubscriber } from '../../platform/redis/open-redis.ts';
import { addAlertRoutes } from './alerting/alert-routes.ts';
import { addDataCentreRoutes } from './alerting/data-centre-routes.ts';
import { addPlaceRoutes } from './alerting/place-routes.ts';
import { addRuleRoutes } from './alerting/rule-routes.ts';
import { addTrackRecordRoutes } from './alerting/track-record-routes.ts';
import type { ApiConfig } from './config.ts';
import type { StreetMapPolicy } from './console/street-map-policy.ts';
import { addStreetMapRoutes } from './console/street-map-routes.ts';
import { serveFdsnServices } from './fdsn/fdsn-routes.ts';
import { addCredentialRoutes } from './fleet/credential-routes.ts';
import { addDeviceFileRoutes } from './fleet/device-files.ts';
import { addDeviceRoutes } from './fleet/device-routes.ts';
import { addGatewayRoutes } from './fleet/gateway-routes.ts';
import { addLatestReadingRoutes } from './fleet/latest-reading-routes.ts';
import { addOverviewRoutes } from './fleet/overview-routes.ts';
import { addIngestProxyRoutes } from './fleet/pack-routes.ts';
import { addRecordRoutes } from './fleet/records/record-routes.ts';
import { addScheduleRoutes } from './fleet/records/schedule-routes.ts';
import type { RunningExports } from './fleet/records/running-exports.ts';
import { addRolloutRoutes } from './fleet/rollout-routes.ts';
import { addSiteRoutes } from './fleet/site-routes.ts';
import { addMeterRoutes } from './fleet/meter-routes.ts';
import { addVoidRoutes } from './fleet/void-routes.ts';
import { addZoneRoutes } from './fleet/zone-routes.ts';
import type { HttpOnlyCookie } from './http/http-only-cookie.ts';
import { OperationRouter, type RouterOptions } from './http/operation.ts';
import { addAccountRoutes } from './identity/accounts/account-routes.ts';
import { addInvitationRoutes } from './identity/accounts/invitation-routes.ts';
import { addProfileRoutes } from './identity/accounts/profile-routes.ts';
import { addTwoFactorRoutes } from './identity/accounts/second-factor-routes.ts';
import { addSessionRoutes, type SessionRouteOptions } from './identity/sessions/session-routes.ts';
import { addApiTokenRoutes } from './identity/token-routes.ts';
import { addChannelRoutes } from './notifications/channel-routes.ts';
import { addDeliveryRoutes } from './notifications/delivery-routes.ts';
import { addDrillRoutes } from './notifications/drill-routes.ts';
import { addEmailLinkRoutes } from './notifications/email-link-routes.ts';
import type { PublicPageCache } from './notifications/public/page-cache.ts';
import type { PublicPageSwitch } from './notifications/public/page-switch.ts';
import { addPublicPageRoutes } from './notifications/public/public-routes.ts';
import { addPublicPageSettingsRoutes } from './notifications/public/settings-routes.ts';
import { addPublicPushRoutes } from './notifications/public/push-routes.ts';
import { addNotificationRoutingRoutes } from './notifications/route-routes.ts';
import { addAuditRoutes } from './security/audit-routes.ts';
import { addTrafficRoutes } from './security/traffic/traffic-routes.ts';
import { addDemoRoutes } from './system/demo-routes.ts';
import { addJobRoutes } from './system/jobs/job-routes.ts';
import { addNetworkAccessRoutes } from './system/network-access-routes.ts';
import { addPlatformRoutes } from './system/platform-routes.ts';
import { addStatisticsRoutes } from './system/statistics-routes.ts';

export interface ApiParts extends RouterOptions, SessionRouteOptions {
  readonly stores: PasswordStores & ChannelStores & Stores;
  readonly config: ApiConfig;
  readonly log: Logger;
  readonly jobs: JobService;
  readonly queuesCookie: HttpOnlyCookie;
  readonly places: GeoIpLookup;
  readonly running: RunningExports;
  readonly streetMap: StreetMapPolicy;
  readonly pageSwitch: PublicPageSwitch;
  readonly publicPage: PublicPageCache;
}

/** Adds all endpoints, in the order of the API reference. Uses no store until a request arrives. */
export async function addApiRoutes(server: FastifyInstance, parts: ApiParts): Promise<void> {
  const { stores, config, jobs } = parts;
  const { database, redis } = stores;
  const operations = new OperationRouter(server, parts);
  addSessionRoutes(operations, stores, parts);
  addProfileRoutes(operations, stores, parts);
  addAccountRoutes(operations, stores);
  addTwoFactorRoutes(operations, stores, parts);
  addInvitationRoutes(operations, stores);
  addApiTokenRoutes(operations, stores);
  addTrafficRoutes(operations, stores, parts);
  addAuditRoutes(operations, stores);

  addAlertRoutes(operations, stores, {
    sender: config.TELLTALE_API_CAP_SENDER,
    senderName: config.TELLTALE_API_CAP_SENDER_NAME,
  });
  addChannelRoutes(operations, {
    ...stores,
    openSubscriber: () => openSubscriber({ url: config.REDIS_URL, name: 'api preview' }, parts.log),
  });
  addNotificationRoutingRoutes(operations, stores);
  addDeliveryRoutes(operations, stores);
  addDrillRoutes(operations, stores);
  addEmailLinkRoutes(server, operations, stores);
  const publicOperations = operations.onlyWhile(() => parts.pageSwitch.mode !== 'off');
  addPublicPageRoutes(publicOperations, stores, parts);
  addPublicPageSettingsRoutes(operations, stores, parts);
  addPublicPushRoutes(publicOperations, stores, config);
  addTrackRecordRoutes(operations, stores, parts);

  const fleet = {
    database,
    redis,
    contacts: new PresenceReader(redis),
    rules: new ActiveRuleCache(database),
    snapshots: new FleetSnapshots(database),
  };
  const coverage = new CoverageService(fleet);
  addDeviceFileRoutes(operations, fleet, jobs);
  addDeviceRoutes(operations, fleet, config);
  addCredentialRoutes(operations, fleet);
  addOverviewRoutes(operations, fleet, coverage);
  addIngestProxyRoutes(operations, config.TELLTALE_API_INGEST_URL);
  addGatewayRoutes(operations, fleet, config);
  addRolloutRoutes(operations, fleet);
  addZoneRoutes(operations, fleet);
  addSiteRoutes(operations, fleet);
  addVoidRoutes(operations, fleet);
  addMeterRoutes(operations, fleet);
  addPlaceRoutes(operations, fleet, jobs);
  addDataCentreRoutes(server, operations, fleet, config);
  addRuleRoutes(operations, fleet, jobs);

  addPlatformRoutes(operations, fleet);
  addDemoRoutes(operations, fleet);
  addStreetMapRoutes(operations, stores, parts.streetMap);
  addNetworkAccessRoutes(operations, stores, config);
  addJobRoutes(operations, fleet, parts);
  addStatisticsRoutes(operations, { ...fleet, zoneMembership: new ZoneMembershipCache(database), coverage });

  const seismic = { ...stores, network: config.TELLTALE_FDSN_NETWORK };
  addLatestReadingRoutes(operations, fleet);
  addRecordRoutes(operations, seismic, parts);
  addScheduleRoutes(operations, stores, parts.running);
  await serveFdsnServices({ ...parts, server }, seismic);
}
