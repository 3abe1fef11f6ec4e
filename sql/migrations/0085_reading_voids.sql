-- Up Migration

-- Readings that an admin has deleted. They stay in storage, and corrected reads leave them out. Undoing a void deletes its row.
CREATE TABLE reading_voids (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  device_id text NOT NULL,
  metric_id smallint NOT NULL,
  -- Whole minutes, so that a minute's statistics are voided as a whole. A deleted metric's void starts at -infinity.
  from_at timestamptz NOT NULL,
  to_at timestamptz NOT NULL,
  reason text NOT NULL,
  recorded_at timestamptz NOT NULL DEFAULT now(),
  recorded_by text NOT NULL,
  CHECK (from_at < to_at),
  FOREIGN KEY (device_id, metric_id) REFERENCES metrics ON DELETE CASCADE
);
CREATE INDEX reading_voids_series ON reading_voids (device_id, metric_id);

-- What remains of each hour in which a void starts or ends, so that a long chart need not add up minutes.
CREATE TABLE voided_hours (
  device_id text NOT NULL,
  metric_id smallint NOT NULL,
  time timestamptz NOT NULL,
  -- The hour's `readings` in readings_hour. If that has changed since, this row is out of date.
  stored_readings bigint NOT NULL,
  numbers bigint NOT NULL,
  sum double precision,
  min double precision,
  max double precision,
  PRIMARY KEY (device_id, metric_id, time),
  FOREIGN KEY (device_id, metric_id) REFERENCES metrics ON DELETE CASCADE
);

-- Down Migration

DROP FUNCTION IF EXISTS voided_times, kept_hours;
DROP TABLE voided_hours, reading_voids;
