-- Up Migration

-- Whether somebody has marked the metric as a counter, or as none. Null leaves that to the sensor, or to a guess.
ALTER TABLE metrics ADD COLUMN counter boolean;
-- Whether the sensor announces the metric as a counter. Null if it says nothing.
ALTER TABLE metric_descriptions ADD COLUMN counter boolean;

-- The step between the last reading before `at` and the next one is from one meter to another, and is no consumption.
CREATE TABLE counter_restarts (
  device_id text NOT NULL,
  metric_id smallint NOT NULL,
  at timestamptz NOT NULL,
  -- The device's hardware was replaced, so the old meter may go on sending until the device has a newer key.
  is_replacement boolean NOT NULL,
  PRIMARY KEY (device_id, metric_id, at),
  FOREIGN KEY (device_id, metric_id) REFERENCES metrics ON DELETE CASCADE
);

INSERT INTO counter_restarts
SELECT DISTINCT m.device_id, m.metric_id, a.at, true
FROM devices d JOIN metrics m ON m.device_id = d.id
JOIN audit_entries a ON a.subject = 'device:' || d.id AND a.action = 'device.replace' AND a.at >= d.created_at
WHERE d.replaced_at IS NOT NULL AND m.is_number IS NOT false;

-- Down Migration

DROP TABLE counter_restarts;
ALTER TABLE metric_descriptions DROP COLUMN counter;
ALTER TABLE metrics DROP COLUMN counter;
