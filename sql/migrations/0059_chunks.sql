-- One row holds the numeric samples of one message whose metrics share their timestamps. Rows never change.
-- core/telemetry/chunk/chunk.ts describes the bytes of `data` and `jitter`.
--
-- Each partition has a unique index on (device_id, last_at, metrics). The parent has none, because a parent with a
-- unique index cannot have foreign partitions. No column is nullable: a null bitmap would add 8 bytes to each row.
CREATE TABLE chunks (
  first_at timestamptz NOT NULL,
  -- At most 60 seconds after first_at.
  last_at timestamptz NOT NULL,
  received_at timestamptz NOT NULL,
  -- Timestamps in the chunk; each metric has a value at each.
  samples smallint NOT NULL,
  -- This many of the first samples are late.
  late_samples smallint NOT NULL,
  held boolean NOT NULL,
  device_id text NOT NULL,
  -- One byte for each metric id, in the order of the headers in `data`.
  metrics bytea NOT NULL,
  data bytea NOT NULL,
  -- Empty when the timestamps are evenly spaced.
  jitter bytea NOT NULL
) PARTITION BY RANGE (last_at);

-- The whole hours in which a metric has chunks, by `last_at`. Without these bounds, looking for the newest value of a
-- slow or discontinued metric would scan all chunks of its device.
CREATE TABLE chunk_ranges (
  device_id text NOT NULL,
  metric_id smallint NOT NULL,
  from_at timestamptz NOT NULL,
  to_at timestamptz NOT NULL,
  -- No chunk of the metric is longer. Keeps a search for a short period from scanning the following 60 seconds.
  max_span interval NOT NULL,
  PRIMARY KEY (device_id, metric_id)
);

-- Whether ingest may write chunks. Off in an installation that has been used: older releases cannot read them.
CREATE TABLE chunk_storage (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  enabled boolean NOT NULL
);
INSERT INTO chunk_storage (enabled) SELECT NOT EXISTS (SELECT FROM log_epochs) AND NOT EXISTS (SELECT FROM devices);

-- The functions have SQL-standard bodies, which bind table names now. In a caller's search path, `readings` may be the
-- view.

-- Converts the bits of an IEEE 754 float of 32 or 64 bits. Exact, because it scales an integer by a power of two.
CREATE FUNCTION chunk_float(bits bigint, exponent_bits integer, fraction_bits integer) RETURNS double precision
  LANGUAGE sql IMMUTABLE PARALLEL SAFE
  RETURN (1 - 2 * ((bits >> (exponent_bits + fraction_bits)) & 1))::float8
    * ((bits & ((1::bigint << fraction_bits) - 1))
       + (least((bits >> fraction_bits) & ((1 << exponent_bits) - 1), 1) << fraction_bits))::float8
    * power(2::float8, (greatest((bits >> fraction_bits) & ((1 << exponent_bits) - 1), 1)
                        - (1 << (exponent_bits - 1)) + 1 - fraction_bits)::float8);

-- Decodes one metric of a chunk. `metric_index` and `sample` count from 0.
CREATE FUNCTION chunk_samples(
  first_at timestamptz, last_at timestamptz, samples integer, data bytea, jitter bytea, metric_index integer
) RETURNS TABLE (sample integer, "time" timestamptz, value double precision)
  LANGUAGE sql STABLE PARALLEL SAFE ROWS 100
BEGIN ATOMIC
  SELECT i,
    first_at + (span_us * i / (samples - 1) + CASE WHEN jitter_width = 0 THEN 0
      ELSE jitter_minimum + substring(jitter_bits FROM 41 + i * jitter_width FOR jitter_width)::bigint END)
      * interval '1 microsecond',
    CASE WHEN divisor IS NOT NULL THEN (minimum + packed)::float8 / divisor
         WHEN width = 32 THEN chunk_float(packed, 8, 23)
         ELSE chunk_float(packed, 11, 52) END
  FROM (
    -- OFFSET 0 makes PostgreSQL evaluate a subquery's columns once, rather than wherever they are used.
    SELECT bits, jitter_bits,
      (extract(epoch FROM last_at - first_at) * 1000000)::bigint AS span_us,
      ('1e' || nullif(get_byte(data, 8 * metric_index), 255)::text)::float8 AS divisor,
      get_byte(data, 8 * metric_index + 1) AS width,
      substring(bits FROM 64 * metric_index + 17 FOR 32)::integer AS minimum,
      8 * substring(bits FROM 64 * metric_index + 49 FOR 16)::integer + 1 AS start,
      substring(jitter_bits FROM 1 FOR 8)::integer AS jitter_width,
      substring(jitter_bits FROM 9 FOR 32)::integer AS jitter_minimum
    FROM (SELECT ('x' || encode(data, 'hex'))::varbit AS bits,
                 ('x' || encode(jitter, 'hex'))::varbit AS jitter_bits OFFSET 0) AS bit_strings
    OFFSET 0) AS header
  CROSS JOIN generate_series(0, samples - 1) AS i
  CROSS JOIN LATERAL (SELECT substring(bits FROM start + i * width FOR width)::bigint AS packed) AS field;
END;

-- Every reading, with the columns of the table `readings`. A condition on `time` cannot use the index of `chunks`: add
-- one on `last_at`, which is between `time` and 60 seconds later, or use readings_between.
CREATE VIEW all_readings AS
  SELECT device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held, time AS last_at
  FROM readings
  UNION ALL
  SELECT c.device_id, get_byte(c.metrics, metric_index)::smallint, s.time, s.value, NULL, NULL, NULL, c.received_at,
    s.sample < c.late_samples, c.held, c.last_at
  FROM chunks c
  CROSS JOIN LATERAL unnest(ARRAY(SELECT generate_series(0, length(c.metrics) - 1))) AS metric_index
  CROSS JOIN LATERAL chunk_samples(c.first_at, c.last_at, c.samples, c.data, c.jitter, metric_index) s;

-- The readings of one metric from `from_time` up to, but not including, `to_time`, in time order.
CREATE FUNCTION readings_between(device text, metric text, from_time timestamptz, to_time timestamptz)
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
  ORDER BY 1;
END;
