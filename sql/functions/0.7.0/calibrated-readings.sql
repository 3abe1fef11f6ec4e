-- Calibrated values without voided readings, for Grafana and other SQL clients. They must equal those of the API with `corrected=true`.
--
-- This is a repeatable migration: it runs after the numbered ones whenever its text has changed, so edit it in place.
-- The bodies are strings, so they do not depend on the tables that a restore drops. All run with the caller's rights.
-- Custom plans leave the partitions of other days out, and JIT compilation would take longer than the queries.

-- The periods of a probe's offsets. They do not overlap, and their end is exclusive.
CREATE OR REPLACE FUNCTION offset_periods(device text, metric text)
  RETURNS TABLE (from_at timestamptz, to_at timestamptz, value_offset double precision) LANGUAGE sql STABLE AS $$
  SELECT c.in_force_from, least(c.replaced_at, lead(c.in_force_from) OVER (ORDER BY c.id), 'infinity'), c.value_offset
  FROM calibrations c JOIN metrics m USING (device_id, metric_id) WHERE m.device_id = device AND m.name = metric
$$;

-- Rounds to 12 significant digits, like `addOffset` in core/records/calibration.ts.
CREATE OR REPLACE FUNCTION add_offset(raw double precision, value_offset double precision)
  RETURNS double precision LANGUAGE sql STABLE AS $$
  SELECT CASE WHEN value_offset <> 0 THEN to_char(raw + value_offset, '9.99999999999EEEE')::float8 ELSE raw END
$$;

-- The times at which a series' readings are voided.
CREATE OR REPLACE FUNCTION voided_times(device text, metric integer) RETURNS tstzmultirange LANGUAGE sql STABLE AS $$
  SELECT coalesce(range_agg(tstzrange(v.from_at, v.to_at)), '{}') FROM reading_voids v WHERE v.device_id = device AND v.metric_id = metric
$$;

-- A series' hourly rollups without their voided minutes. An hour that a void touches is left out if its minutes have expired,
-- unless its remainder was stored before.
CREATE OR REPLACE FUNCTION kept_hours(device text, metric integer, from_time timestamptz, to_time timestamptz)
  RETURNS TABLE ("time" timestamptz, numbers bigint, sum double precision, min double precision, max double precision)
  LANGUAGE plpgsql STABLE SET plan_cache_mode = force_custom_plan SET jit = off AS $$
DECLARE
  voids tstzmultirange := voided_times(device, metric);
  is_outdated boolean;
BEGIN
  FOR "time", numbers, sum, min, max, is_outdated IN
    SELECT h.time, coalesce(k.numbers, h.numbers), CASE WHEN k.time IS NULL THEN h.sum ELSE k.sum END,
      CASE WHEN k.time IS NULL THEN h.min ELSE k.min END, CASE WHEN k.time IS NULL THEN h.max ELSE k.max END,
      k.time IS NULL AND voids && whole
    FROM readings_hour h CROSS JOIN LATERAL tstzrange(h.time, h.time + interval '1 hour') AS whole
    LEFT JOIN voided_hours k ON k.device_id = device AND k.metric_id = metric AND k.time = h.time AND k.stored_readings = h.readings
    WHERE h.device_id = device AND h.metric_id = metric AND h.time >= from_time AND h.time < to_time AND NOT voids @> whole
  LOOP
    IF is_outdated THEN
      SELECT coalesce(sum(m.numbers), 0), sum(m.sum ORDER BY m.time), min(m.min), max(m.max) INTO numbers, sum, min, max
      FROM minutes_between(device, metric, kept_hours."time", kept_hours."time" + interval '1 hour') m WHERE NOT voids @> m.time;
    END IF;
    RETURN NEXT;
  END LOOP;
END $$;

-- The parts of a series that are not voided, before calibration, each with a single offset. `time` is that of the point, and `at` that of the offset.
CREATE OR REPLACE FUNCTION series_parts(device text, metric text, from_time timestamptz, to_time timestamptz)
  RETURNS TABLE ("time" timestamptz, at timestamptz, numbers bigint, mean double precision,
                 min double precision, max double precision)
  LANGUAGE plpgsql STABLE SET plan_cache_mode = force_custom_plan SET jit = off AS $$
DECLARE
  is_hourly boolean := to_time - from_time > interval '3 days';
  series record;
  span record;
  hours_with_minutes timestamptz[] := '{}';
  voids tstzmultirange;
BEGIN
  SELECT m.metric_id, m.is_number IS FALSE AS is_state INTO series FROM metrics m WHERE m.device_id = device AND m.name = metric;
  voids := voided_times(device, series.metric_id);
  -- Booleans have no rollups. Fifteen minutes of a 100 Hz metric are 90,000 readings.
  IF series.is_state OR to_time - from_time <= interval '15 minutes' THEN
    RETURN QUERY SELECT r.time, r.time, 1::bigint, number, number, number
      FROM readings_between(device, metric, from_time, to_time) r, coalesce(r.value, r.value_bool::integer) AS number
      WHERE number IS NOT NULL AND NOT voids @> r.time;
    -- Rollups can be retained longer than readings, which stay for at least a day.
    IF FOUND OR series.is_state OR from_time > now() - interval '1 day' THEN RETURN; END IF;
  END IF;
  -- Minutes cover a short range, and of a long one only the hours in which the offset changes.
  FOR span IN
    SELECT date_bin('1 hour', from_time, 'epoch') AS first_hour, date_bin('1 hour', to_time, 'epoch') AS last_hour WHERE NOT is_hourly
    UNION
    SELECT hour, hour FROM offset_periods(device, metric) c, unnest(ARRAY[c.from_at, c.to_at]) AS change, date_bin('1 hour', change, 'epoch') AS hour
    WHERE is_hourly AND hour > from_time - interval '1 hour' AND hour < to_time
  LOOP
    FOR at, numbers, mean, min, max IN
      SELECT m.time, m.numbers, m.sum / m.numbers, m.min, m.max
      FROM minutes_between(device, series.metric_id, span.first_hour, span.last_hour + interval '1 hour') m WHERE m.numbers > 0
    LOOP
      "time" := date_bin('1 hour', at, 'epoch');
      IF "time" <> ALL(hours_with_minutes) THEN hours_with_minutes := hours_with_minutes || "time"; END IF;
      CONTINUE WHEN voids @> at;
      IF NOT is_hourly THEN "time" := at; END IF;
      IF is_hourly OR (at > from_time - interval '1 minute' AND at < to_time) THEN RETURN NEXT; END IF;
    END LOOP;
  END LOOP;
  -- In a short range, these are the hours whose minutes have expired.
  RETURN QUERY SELECT h.time, h.time, h.numbers, h.sum / h.numbers, h.min, h.max
    FROM kept_hours(device, series.metric_id, date_bin('1 hour', from_time, 'epoch'), to_time) h
    WHERE h.numbers > 0 AND h.time <> ALL(hours_with_minutes);
END $$;

-- One metric's readings, minutes or hours, by the length of the range, merged into buckets of `step` if it is given.
CREATE OR REPLACE FUNCTION calibrated_series(
  device text, metric text, from_time timestamptz, to_time timestamptz, step interval DEFAULT NULL
) RETURNS TABLE ("time" timestamptz, value double precision, min double precision, max double precision)
  LANGUAGE sql STABLE SET jit = off AS $$
  WITH periods AS MATERIALIZED (SELECT * FROM offset_periods(device, metric))
  -- As in rollups, the sum leaves out values that could overflow it.
  SELECT date_bin(greatest(step, '1 microsecond'), p.time, 'epoch'),
    CASE count(*) WHEN 1 THEN min(add_offset(p.mean, c.value_offset))
      ELSE sum((p.mean + coalesce(c.value_offset, 0)) * p.numbers) FILTER (WHERE abs(p.mean) < 1e290) / sum(p.numbers) END,
    min(add_offset(p.min, c.value_offset)), max(add_offset(p.max, c.value_offset))
  FROM series_parts(device, metric, from_time, to_time) p LEFT JOIN periods c ON p.at >= c.from_at AND p.at < c.to_at
  GROUP BY 1 ORDER BY 1
$$;

-- One metric's newest reading in the range, of any type. Rollups locate it, so that little is decoded.
CREATE OR REPLACE FUNCTION calibrated_latest(
  device text, metric text, from_time timestamptz DEFAULT '-infinity', to_time timestamptz DEFAULT 'infinity'
) RETURNS TABLE ("time" timestamptz, value double precision, value_string text, value_bool boolean, value_sum double precision)
  LANGUAGE plpgsql STABLE ROWS 1 SET plan_cache_mode = force_custom_plan SET jit = off AS $$
DECLARE
  series_id integer := (SELECT m.metric_id FROM metrics m WHERE m.device_id = device AND m.name = metric);
  kept record;
  span record;
  last_minutes timestamptz;
BEGIN
  FOR kept IN
    SELECT lower(part) AS from_at, upper(part) AS to_at
    FROM unnest(multirange(tstzrange(from_time, greatest(from_time, to_time))) - voided_times(device, series_id)) AS part ORDER BY 1 DESC
  LOOP
    -- The readings of the last hour, or of the last minute, may all be after the range, so the one before is searched too.
    FOR span IN
      SELECT h.time AS first_at, least(h.time + interval '1 hour', kept.to_at) AS end_at FROM readings_hour h
      WHERE h.device_id = device AND h.metric_id = series_id AND h.time > kept.from_at - interval '1 hour' AND h.time < kept.to_at
      ORDER BY h.time DESC LIMIT 2
    LOOP
      SELECT m.time INTO last_minutes FROM minutes_between(device, series_id, span.first_at, span.end_at) m ORDER BY 1 DESC OFFSET 1 LIMIT 1;
      RETURN QUERY SELECT r.time, add_offset(r.value, c.value_offset), r.value_string, r.value_bool, r.value_sum
        FROM (SELECT * FROM readings_between(device, metric, greatest(kept.from_at, span.first_at, last_minutes), span.end_at) newest
              ORDER BY newest.time DESC LIMIT 1) r
        LEFT JOIN offset_periods(device, metric) c ON r.time >= c.from_at AND r.time < c.to_at;
      IF FOUND THEN RETURN; END IF;
    END LOOP;
  END LOOP;
END $$;
