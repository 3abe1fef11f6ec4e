/** SQL for the sites and limits that concern only the demo, so that its removal or a rollback need not keep them. */
import { DEMO_SITES } from '../../../core/demo/demo-sensors.ts';
import { siteUsersSql } from '../../fleet/zones/site-users.ts';

const SHIPPED_SITES = DEMO_SITES.map(({ id, name }) => `('${id}', '${name}')`).join(', ');

/** Selects the `id` and `name` of each demo site that still has its name, and that nothing of the user's refers to except limits. */
export const DEMO_ONLY_SITES_SQL = `
  SELECT z.id, z.name FROM zones z
  WHERE z.is_site AND (z.id, z.name) IN (${SHIPPED_SITES})
    AND NOT EXISTS (SELECT FROM devices WHERE site = z.name AND id NOT IN (TABLE demo_devices))
    AND NOT EXISTS (SELECT FROM enrolment_tokens WHERE site = z.name AND used_at IS NULL AND expires_at > now())
    AND NOT EXISTS (SELECT FROM current_rules WHERE stored_definition->'scope'->'zones' ? z.id AND NOT stored_definition ? 'limit_for')
    AND NOT EXISTS (${siteUsersSql('z.id')})`;

/** Whether a row of `current_rules` is a limit for one of the demo's devices, whoever has set it. */
export const IS_DEMO_DEVICE_LIMIT_SQL = `
  (stored_definition->>'limit_for' = 'device' AND stored_definition->'scope'->'devices'->>0 IN (TABLE demo_devices)) IS TRUE`;

/** Likewise, but also for one of the sites that only the demo uses. */
export const IS_DEMO_LIMIT_SQL = `(${IS_DEMO_DEVICE_LIMIT_SQL} OR (
  stored_definition->>'limit_for' = 'site' AND stored_definition->'scope'->'zones'->>0 IN (SELECT id FROM (${DEMO_ONLY_SITES_SQL}) sites)) IS TRUE)`;

/** Whether a row of `current_rules` is an offline switch. */
export const IS_OFFLINE_SWITCH_SQL = `(stored_definition->'scope'->'metrics' ? '*') IS TRUE`;

/** Selects the `id` of the offline switch for all devices, while it watches only the demo's and has no active alert. */
export const IDLE_OFFLINE_SWITCH_SQL = `
  SELECT id FROM current_rules r
  WHERE stored_definition->>'limit_for' = 'all' AND ${IS_OFFLINE_SWITCH_SQL} AND EXISTS (TABLE demo_devices)
    AND NOT EXISTS (SELECT FROM devices WHERE retired_at IS NULL AND id NOT IN (TABLE demo_devices))
    AND NOT EXISTS (SELECT FROM alerts WHERE rule_id = r.id AND state = 'active')`;
