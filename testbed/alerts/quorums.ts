import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import { quorumRuleSchema } from '../../core/detection/rules/rule.ts';
import type { TransitionRequest } from '../../platform/redis/alert-log/alert-log.ts';

export const SOUTH = { lat: 16.712345, lon: -98.454321 };
export const EPICENTRE = { lat: 16.684567, lon: -98.404567 };

const quorum = {
  kind: 'quorum',
  version: 1,
  severity: 'Severe',
  triggers: ['shaking'],
  k: 2,
  within_m: 40_000,
  window_s: 1,
};
export const QUORUM_RULES = [
  { id: 'earthquake', headline: 'Earthquake', wave: { fast_m_s: 6000, slow_m_s: 3500 } },
  { id: 'gunshot', headline: 'Gunshot', wave: { fast_m_s: 343, slow_m_s: 343 } },
  { id: 'flood', headline: 'Flood' },
].map((rule) => quorumRuleSchema.parse({ ...quorum, ...rule }));

/** Writes these rules, and the devices `south-family` and `north-family`, to PostgreSQL. */
export async function storeQuorums(database: Pool): Promise<void> {
  for (const rule of QUORUM_RULES) {
    await database.query(
      `INSERT INTO rules (id, version, kind, definition, enabled, registry_version) VALUES ($1, 1, 'quorum', $2, true, 1)`,
      [rule.id, JSON.stringify(rule)],
    );
  }
  await database.query(
    `INSERT INTO devices (id, name, registry_version, position)
     SELECT id, 'Home of ' || id, 1, ST_SetSRID(ST_MakePoint($1, $2), 4326) FROM unnest('{south-family,north-family}'::text[]) id`,
    [SOUTH.lon, SOUTH.lat],
  );
}

/** A quorum of both devices, in which the southern one triggered first. */
export function quorumOf(ruleId: string, subject: string): Partial<TransitionRequest['transition']> {
  const rule = QUORUM_RULES.find(({ id }) => id === ruleId);
  assert.ok(rule);
  const timeUs = Date.now() * 1000;
  const origin = rule.wave && { ...EPICENTRE, depth_m: 10_000, time_us: timeUs, error_m: 2000 };
  return {
    rule: ruleId,
    rule_kind: 'quorum',
    subject,
    headline: rule.headline,
    status: 'Actual',
    at_us: timeUs,
    position: origin === undefined ? SOUTH : EPICENTRE,
    zones: ['north', 'south'],
    evidence: {
      rule_version: 1,
      limit: 2,
      measure: 2,
      fraction: 1,
      unit: 'm/s2',
      origin,
      readings: [
        { device: 'south-family', metric: 'south_x', time_us: timeUs + 1e6, value: 4.567891 },
        { device: 'north-family', metric: 'north_x', time_us: timeUs + 2e6, value: 1.234567 },
      ],
    },
  };
}
