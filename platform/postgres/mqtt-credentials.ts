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
