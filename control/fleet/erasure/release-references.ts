/** Takes an erased device's id out of rules and report schedules, so that a new device with that id inherits none. */
import type { Pool, PoolClient } from 'pg';
import type { ErasurePreview } from '../../../contracts/api/erasure.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { withoutDevice } from '../../../core/detection/rules/without-device.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { parseRuleRows, SELECT_RULES_SQL } from '../../alerting/limits/load-limits.ts';
import { writeRuleDeletion } from '../../alerting/rules/delete-rule.ts';
import { insertRuleVersions } from '../../alerting/rules/write-rules.ts';
import { reportScheduleAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';

type Queryable = Pick<Pool, 'query'>;

/** Without its last device, such a schedule would cover all devices. */
const IS_ONLY_FOR_DEVICE = `$1 = ANY(devices) AND devices <@ ARRAY[$1] AND tags = '{}' AND sites = '{}'`;

interface RulePlan {
  readonly edited: readonly Rule[];
  readonly deleted: readonly Rule[];
}

async function planRules(database: Queryable, device: string): Promise<RulePlan> {
  const { rows } = await database.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE (r.kind = 'quorum' OR strpos(concat(r.stored_definition, r.extensions), $1) > 0) ORDER BY r.id`,
    [device],
  );
  const rules = parseRuleRows(rows);
  const triggers = new Set(rules.flatMap((rule) => (rule.kind === 'quorum' ? rule.triggers : [])));
  const edited: Rule[] = [];
  const deleted: Rule[] = [];
  for (const rule of rules) {
    const remaining = withoutDevice(rule, device);
    if (remaining === rule) continue;
    if (remaining !== undefined) edited.push(remaining);
    // A quorum's trigger rule must exist.
    else if (triggers.has(rule.id)) edited.push({ ...rule, enabled: false });
    else deleted.push(rule);
  }
  return { edited, deleted };
}

/** Counts the rules and report schedules that `releaseReferences` would delete. */
export async function countOwnReferences(
  database: Queryable,
  device: string,
): Promise<Pick<ErasurePreview, 'rules' | 'report_schedules'>> {
  const { deleted } = await planRules(database, device);
  const { rows } = await database.query(`SELECT FROM report_schedules WHERE ${IS_ONLY_FOR_DEVICE}`, [device]);
  return { rules: deleted.length, report_schedules: rows.length };
}

/** Call in a registry transaction, once the device has no active alert. Deletes what names no other device. */
export async function releaseReferences(
  client: PoolClient,
  device: string,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  const { edited, deleted } = await planRules(client, device);
  const written = await insertRuleVersions(client, SYSTEM_ACTOR, edited, registryVersion);
  if (!written.ok) throw new Error(written.error.detail);
  const audit = [...written.value];
  for (const { enabled: _enabled, ...rule } of deleted) {
    audit.push(...(await writeRuleDeletion(client, rule.id, rule, registryVersion)));
  }
  return [...audit, ...(await releaseSchedules(client, device))];
}

async function releaseSchedules(client: PoolClient, device: string): Promise<AuditEvent[]> {
  const removed = await client.query<{ id: string }>(
    `DELETE FROM report_schedules WHERE ${IS_ONLY_FOR_DEVICE} RETURNING id`,
    [device],
  );
  const changed = await client.query<{ id: string; devices: string[] }>(
    'UPDATE report_schedules SET devices = array_remove(devices, $1) WHERE $1 = ANY(devices) RETURNING id, devices',
    [device],
  );
  return [
    ...removed.rows.map(({ id }): AuditEvent => ({
      action: 'report-schedule.remove',
      subject: reportScheduleAuditSubject(id),
      before: { devices: [device] },
      after: null,
    })),
    ...changed.rows.map(({ id, devices }): AuditEvent => ({
      action: 'report-schedule.change',
      subject: reportScheduleAuditSubject(id),
      before: { devices: [...devices, device] },
      after: { devices },
    })),
  ];
}
