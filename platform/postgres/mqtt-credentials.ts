import type { Pool } from 'pg';

export interface MqttCredentials {
  readonly deviceId: string;
  /** Password hash in Mosquitto's format. */
  readonly hash: string;
}

/**
 * Returns one MQTT login per enabled device. Uses the newest valid API key, because the broker accepts only one
 * password per username.
 */
export async function loadMqttCredentials(database: Pool): Promise<readonly MqttCredentials[]> {
  const { rows } = await database.query<{ device_id: string; broker_hash: string }>(
    `SELECT DISTINCT ON (k.device_id) k.device_id, k.broker_hash
     FROM api_keys k JOIN devices d ON d.id = k.device_id
     WHERE NOT d.disabled AND k.broker_hash IS NOT NULL AND k.revoked_at IS NULL
       AND coalesce(k.not_before <= now(), true) AND coalesce(k.not_after > now(), true)
     ORDER BY k.device_id, k.created_at DESC, k.id`,
  );
  return rows.map((row) => ({ deviceId: row.device_id, hash: row.broker_hash }));
}

/** Returns a text that changes whenever the logins may have: with the registry, and when a key becomes valid or expires. */
export async function loadMqttCredentialsRevision(database: Pool): Promise<string | undefined> {
  const { rows } = await database.query<{ revision: string }>(
    `SELECT concat_ws(' ', (SELECT version FROM registry_state), count(*) FILTER (WHERE not_before <= now()),
       count(*) FILTER (WHERE not_after <= now())) AS revision FROM api_keys`,
  );
  return rows[0]?.revision;
}
