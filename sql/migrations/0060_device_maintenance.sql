-- Periods in which a device raises no alerts. They do not overlap; ending one early moves ends_at to that moment.
CREATE TABLE device_maintenance (
  device_id text NOT NULL REFERENCES devices (id) ON DELETE CASCADE,
  starts_at timestamptz NOT NULL,
  ends_at timestamptz NOT NULL,
  note text,
  started_by text NOT NULL,
  PRIMARY KEY (device_id, starts_at),
  CHECK (ends_at >= starts_at)
);

-- When the device's hardware was last replaced. What was learned about the sensor before then no longer applies.
ALTER TABLE devices ADD COLUMN replaced_at timestamptz;
