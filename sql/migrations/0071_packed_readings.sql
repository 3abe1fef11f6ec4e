-- One row holds up to 1,000 numeric readings of each of the metrics of a device that share their times. A worker moves
-- them here from `readings` after their day has ended. Rows never change, and never span two UTC days.
-- core/telemetry/chunk/packed-readings.ts describes `step_ms` and `timing`; `metrics` and `data` are as in `chunks`.
CREATE TABLE packed_readings (
  first_at timestamptz NOT NULL,
  last_at timestamptz NOT NULL,
  min_received_at timestamptz NOT NULL,
  max_received_at timestamptz NOT NULL,
  step_ms integer NOT NULL,
  samples smallint NOT NULL,
  -- This many of the samples are late, in any position.
  late_samples smallint NOT NULL,
  device_id text NOT NULL,
  metrics bytea NOT NULL,
  data bytea NOT NULL,
  timing bytea NOT NULL,
  PRIMARY KEY (device_id, last_at, metrics)
) PARTITION BY RANGE (last_at);

-- The whole days in which a metric has packed readings. Like `chunk_ranges`, it bounds searches.
CREATE TABLE packed_ranges (
  device_id text NOT NULL,
  metric_id smallint NOT NULL,
  from_at timestamptz NOT NULL,
  to_at timestamptz NOT NULL,
  PRIMARY KEY (device_id, metric_id)
);

-- Off in an installation that has been used: its SQL may read `readings`, and 0.3.0 cannot read packed days.
ALTER TABLE chunk_storage ADD COLUMN pack_days boolean NOT NULL DEFAULT false;
UPDATE chunk_storage SET pack_days = NOT EXISTS (SELECT FROM log_epochs) AND NOT EXISTS (SELECT FROM devices);

-- Decodes one metric of a row. `metric_index` counts from 0.
CREATE FUNCTION packed_samples(
  first_at timestamptz, step_ms integer, samples integer, data bytea, timing bytea, metric_index integer
) RETURNS TABLE ("time" timestamptz, value double precision, received_at timestamptz, late boolean, held boolean)
  LANGUAGE sql STABLE PARALLEL SAFE ROWS 500
BEGIN ATOMIC
  SELECT whole_ms + fields[2] * interval '1 microsecond', fields[6],
    whole_ms + fields[3] * interval '1 millisecond' + fields[4] * interval '1 microsecond',
    fields[5] IN (1, 3), fields[5] >= 2
  FROM (
    SELECT s.sample, array_agg(s.value ORDER BY field) AS fields
    FROM generate_series(0, 5) AS field
    CROSS JOIN LATERAL chunk_samples(first_at, first_at, samples, CASE field WHEN 5 THEN data ELSE timing END, '',
                                     CASE field WHEN 5 THEN metric_index ELSE field END) s
    GROUP BY 1) decoded
  CROSS JOIN LATERAL (
    SELECT date_trunc('milliseconds', first_at, 'UTC') + (sample * step_ms + fields[1]) * interval '1 millisecond') AS t (whole_ms);
END;

CREATE OR REPLACE VIEW all_readings AS
  SELECT device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held, time AS last_at
  FROM readings
  UNION ALL
  SELECT c.device_id, get_byte(c.metrics, metric_index)::smallint, s.time, s.value, NULL, NULL, NULL, c.received_at,
    s.sample < c.late_samples, c.held, c.last_at
  FROM chunks c
  CROSS JOIN LATERAL unnest(ARRAY(SELECT generate_series(0, length(c.metrics) - 1))) AS metric_index
  CROSS JOIN LATERAL chunk_samples(c.first_at, c.last_at, c.samples, c.data, c.jitter, metric_index) s
  UNION ALL
  -- Queries restrict `last_at` to 60 seconds after `time`, so it cannot be the packed row's.
  SELECT p.device_id, get_byte(p.metrics, metric_index)::smallint, s.time, s.value, NULL, NULL, NULL, s.received_at,
    s.late, s.held, s.time
  FROM packed_readings p
  CROSS JOIN LATERAL unnest(ARRAY(SELECT generate_series(0, length(p.metrics) - 1))) AS metric_index
  CROSS JOIN LATERAL packed_samples(p.first_at, p.step_ms, p.samples, p.data, p.timing, metric_index) s;

CREATE OR REPLACE FUNCTION readings_between(device text, metric text, from_time timestamptz, to_time timestamptz)
  RETURNS TABLE ("time" timestamptz, value double precision, value_string text, value_bool boolean,
                 value_sum double precision, received_at timestamptz, late boolean, held boolean)
  LANGUAGE sql STABLE PARALLEL SAFE
BEGIN ATOMIC
  SELECT r.time, r.value, r.value_string, r.value_bool, r.value_sum, r.received_at, r.late, r.held
  FROM readings r
  WHERE r.device_id = device AND r.time >= from_time AND r.time < to_time
    AND r.metric_id = (SELECT m.metric_id FROM metrics m WHERE m.device_id = device AND m.name = metric)
  UNION ALL
  SELECT s.time, s.value, NULL, NULL, NULL, c.received_at, s.sample < c.late_samples, c.held
  FROM (
    SELECT c.*, position(set_byte('\x00'::bytea, 0, m.metric_id) IN c.metrics) - 1 AS metric_index
    FROM metrics m JOIN chunk_ranges USING (device_id, metric_id) CROSS JOIN chunks c
    WHERE m.device_id = device AND m.name = metric AND c.device_id = device
      AND c.last_at >= from_time AND c.last_at < to_time + interval '60 seconds' AND c.first_at < to_time
      AND position(set_byte('\x00'::bytea, 0, m.metric_id) IN c.metrics) > 0
    OFFSET 0) c
  CROSS JOIN LATERAL chunk_samples(c.first_at, c.last_at, c.samples, c.data, c.jitter, c.metric_index) s
  WHERE s.time >= from_time AND s.time < to_time
  UNION ALL
  SELECT s.time, s.value, NULL, NULL, NULL, s.received_at, s.late, s.held
  FROM (
    SELECT p.*, position(set_byte('\x00'::bytea, 0, m.metric_id) IN p.metrics) - 1 AS metric_index
    FROM metrics m CROSS JOIN packed_readings p
    WHERE m.device_id = device AND m.name = metric AND p.device_id = device
      AND p.last_at >= from_time AND p.last_at < to_time + interval '24 hours' AND p.first_at < to_time
      AND position(set_byte('\x00'::bytea, 0, m.metric_id) IN p.metrics) > 0
    OFFSET 0) p
  CROSS JOIN LATERAL packed_samples(p.first_at, p.step_ms, p.samples, p.data, p.timing, p.metric_index) s
  WHERE s.time >= from_time AND s.time < to_time
  ORDER BY 1;
END;

-- `readings_between` runs with its caller's rights, so whoever may read `chunks` needs the new table too.
DO $$
DECLARE
  grantee_name text;
BEGIN
  FOR grantee_name IN
    SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
    FROM pg_class, aclexplode(relacl) WHERE oid = 'chunks'::regclass AND privilege_type = 'SELECT'
  LOOP
    EXECUTE format('GRANT SELECT ON packed_readings TO %s', grantee_name);
  END LOOP;
END $$;
