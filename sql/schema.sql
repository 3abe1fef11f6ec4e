--
-- PostgreSQL database dump
--

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: postgis; Type: EXTENSION; Schema: -; Owner: -
--

CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA public;

--
-- Name: EXTENSION postgis; Type: COMMENT; Schema: -; Owner: -
--

COMMENT ON EXTENSION postgis IS 'PostGIS geometry and geography spatial types and functions';

--
-- Name: packed_column; Type: TYPE; Schema: public; Owner: -
--

CREATE TYPE public.packed_column AS (
	width integer,
	minimum integer,
	divisor double precision,
	bits bit varying
);

--
-- Name: add_offset(double precision, double precision); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.add_offset(raw double precision, value_offset double precision) RETURNS double precision
    LANGUAGE sql STABLE
    AS $$
  SELECT CASE WHEN value_offset <> 0 THEN to_char(raw + value_offset, '9.99999999999EEEE')::float8 ELSE raw END
$$;

--
-- Name: add_station_code(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.add_station_code() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  PERFORM public.assign_station_code(NEW.id);
  RETURN NULL;
END $$;

--
-- Name: assign_station_code(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.assign_station_code(device text) RETURNS void
    LANGUAGE plpgsql
    AS $_$
DECLARE
  plain text := upper(regexp_replace(device, '[^A-Za-z0-9]', '', 'g') COLLATE "C");
  digits text := coalesce(substring(device FROM '[0-9]{1,4}$'), '');
  candidate text := CASE WHEN length(plain) <= 5 THEN plain ELSE left(plain, 5 - length(digits)) || digits END;
  hash bytea;
BEGIN
  FOR attempt IN 1..1000 LOOP
    INSERT INTO public.station_codes (code, device_id) VALUES (candidate, device) ON CONFLICT DO NOTHING;
    IF FOUND OR EXISTS (SELECT FROM public.station_codes WHERE device_id = device) THEN RETURN; END IF;
    hash := sha256(convert_to(device || ' ' || attempt, 'UTF8'));
    candidate := CASE WHEN attempt <= 10 THEN left(plain, 1) ELSE '' END;
    WHILE length(candidate) < 5 LOOP
      -- Crockford's base 32, which has no look-alike characters.
      candidate := candidate || substr('0123456789ABCDEFGHJKMNPQRSTVWXYZ', 1 + get_byte(hash, length(candidate)) % 32, 1);
    END LOOP;
  END LOOP;
  RAISE EXCEPTION 'no station code is free for the device %', device;
END $_$;

--
-- Name: calibrated_latest(text, text, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.calibrated_latest(device text, metric text, from_time timestamp with time zone DEFAULT '-infinity'::timestamp with time zone, to_time timestamp with time zone DEFAULT 'infinity'::timestamp with time zone) RETURNS TABLE("time" timestamp with time zone, value double precision, value_string text, value_bool boolean, value_sum double precision)
    LANGUAGE plpgsql STABLE ROWS 1
    SET plan_cache_mode TO 'force_custom_plan'
    SET jit TO 'off'
    AS $$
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

--
-- Name: calibrated_series(text, text, timestamp with time zone, timestamp with time zone, interval); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.calibrated_series(device text, metric text, from_time timestamp with time zone, to_time timestamp with time zone, step interval DEFAULT NULL::interval) RETURNS TABLE("time" timestamp with time zone, value double precision, min double precision, max double precision)
    LANGUAGE sql STABLE
    SET jit TO 'off'
    AS $$
  WITH periods AS MATERIALIZED (SELECT * FROM offset_periods(device, metric))
  -- As in rollups, the sum leaves out values that could overflow it.
  SELECT date_bin(greatest(step, '1 microsecond'), p.time, 'epoch'),
    CASE count(*) WHEN 1 THEN min(add_offset(p.mean, c.value_offset))
      ELSE sum((p.mean + coalesce(c.value_offset, 0)) * p.numbers) FILTER (WHERE abs(p.mean) < 1e290) / sum(p.numbers) END,
    min(add_offset(p.min, c.value_offset)), max(add_offset(p.max, c.value_offset))
  FROM series_parts(device, metric, from_time, to_time) p LEFT JOIN periods c ON p.at >= c.from_at AND p.at < c.to_at
  GROUP BY 1 ORDER BY 1
$$;

--
-- Name: FUNCTION calibrated_series(device text, metric text, from_time timestamp with time zone, to_time timestamp with time zone, step interval); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.calibrated_series(device text, metric text, from_time timestamp with time zone, to_time timestamp with time zone, step interval) IS 'aa6d06ff13ca4db20ce96a2f9db85101aa1dd7f1f61d97b2e4bfc04e5f3871d4';

--
-- Name: chunk_float(bigint, integer, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.chunk_float(bits bigint, exponent_bits integer, fraction_bits integer) RETURNS double precision
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN ((((1 - (2 * ((bits >> (exponent_bits + fraction_bits)) & (1)::bigint))))::double precision * (((bits & (((1)::bigint << fraction_bits) - 1)) + (LEAST(((bits >> fraction_bits) & (((1 << exponent_bits) - 1))::bigint), (1)::bigint) << fraction_bits)))::double precision) * power((2)::double precision, ((((GREATEST(((bits >> fraction_bits) & (((1 << exponent_bits) - 1))::bigint), (1)::bigint) - (1 << (exponent_bits - 1))) + 1) - fraction_bits))::double precision));

--
-- Name: chunk_samples(timestamp with time zone, timestamp with time zone, integer, bytea, bytea, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.chunk_samples(first_at timestamp with time zone, last_at timestamp with time zone, samples integer, data bytea, jitter bytea, metric_index integer) RETURNS TABLE(sample integer, "time" timestamp with time zone, value double precision)
    LANGUAGE sql STABLE ROWS 100 PARALLEL SAFE
    BEGIN ATOMIC
 SELECT i.i,
     (chunk_samples.first_at + (((((header.span_us * i.i) / (chunk_samples.samples - 1)) +
         CASE
             WHEN (header.jitter_width = 0) THEN (0)::bigint
             ELSE (header.jitter_minimum + (SUBSTRING(header.jitter_bits FROM (41 + (i.i * header.jitter_width)) FOR header.jitter_width))::bigint)
         END))::double precision * '00:00:00.000001'::interval)),
         CASE
             WHEN (header.divisor IS NOT NULL) THEN (((header.minimum + field.packed))::double precision / header.divisor)
             WHEN (header.width = 32) THEN public.chunk_float(field.packed, 8, 23)
             ELSE public.chunk_float(field.packed, 11, 52)
         END AS chunk_float
    FROM ((( SELECT bit_strings.bits,
             bit_strings.jitter_bits,
             ((EXTRACT(epoch FROM (chunk_samples.last_at - chunk_samples.first_at)) * (1000000)::numeric))::bigint AS span_us,
             (('1e'::text || (NULLIF(get_byte(chunk_samples.data, (8 * chunk_samples.metric_index)), 255))::text))::double precision AS divisor,
             get_byte(chunk_samples.data, ((8 * chunk_samples.metric_index) + 1)) AS width,
             (SUBSTRING(bit_strings.bits FROM ((64 * chunk_samples.metric_index) + 17) FOR 32))::integer AS minimum,
             ((8 * (SUBSTRING(bit_strings.bits FROM ((64 * chunk_samples.metric_index) + 49) FOR 16))::integer) + 1) AS start,
             (SUBSTRING(bit_strings.jitter_bits FROM 1 FOR 8))::integer AS jitter_width,
             (SUBSTRING(bit_strings.jitter_bits FROM 9 FOR 32))::integer AS jitter_minimum
            FROM ( SELECT (('x'::text || encode(chunk_samples.data, 'hex'::text)))::bit varying AS bits,
                     (('x'::text || encode(chunk_samples.jitter, 'hex'::text)))::bit varying AS jitter_bits
                  OFFSET 0) bit_strings
          OFFSET 0) header
      CROSS JOIN generate_series(0, (chunk_samples.samples - 1)) i(i))
      CROSS JOIN LATERAL ( SELECT (SUBSTRING(header.bits FROM (header.start + (i.i * header.width)) FOR header.width))::bigint AS packed) field);
END;

--
-- Name: inherit_rule_extensions(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inherit_rule_extensions() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  NEW.extensions := coalesce((
    SELECT extensions FROM rules
    WHERE id = NEW.id AND version = NEW.version - 1 AND kind = NEW.kind
      AND (definition ? 'wave') = (NEW.definition ? 'wave')), '{}');
  RETURN NEW;
END $$;

--
-- Name: keep_gateway_owner(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.keep_gateway_owner() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  NEW.owner := coalesce(
    (SELECT 'gateway:' || g.id FROM public.gateway_devices a JOIN public.gateways g ON g.id = a.gateway_id
     WHERE a.device_id = NEW.id AND NOT g.trusted),
    NEW.owner);
  RETURN NEW;
END $$;

--
-- Name: kept_hours(text, integer, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.kept_hours(device text, metric integer, from_time timestamp with time zone, to_time timestamp with time zone) RETURNS TABLE("time" timestamp with time zone, numbers bigint, sum double precision, min double precision, max double precision)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_custom_plan'
    SET jit TO 'off'
    AS $$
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

--
-- Name: packed_column_at(bytea, integer, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.packed_column_at(data bytea, index integer, samples integer) RETURNS public.packed_column
    LANGUAGE sql IMMUTABLE COST 10 PARALLEL SAFE
    BEGIN ATOMIC
 SELECT get_byte(header.header, 1) AS get_byte,
     ((('x'::text || encode(substr(header.header, 3, 4), 'hex'::text)))::bit(32))::integer AS int4,
     (('1e'::text || (NULLIF(get_byte(header.header, 0), 255))::text))::double precision AS float8,
     (('x'::text || encode(substr(packed_column_at.data, (((256 * get_byte(header.header, 6)) + get_byte(header.header, 7)) + 1), (((packed_column_at.samples * get_byte(header.header, 1)) + 7) / 8)), 'hex'::text)))::bit varying AS varbit
    FROM substr(packed_column_at.data, ((8 * packed_column_at.index) + 1), 8) header(header);
END;

--
-- Name: packed_integer(public.packed_column, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.packed_integer(c public.packed_column, i integer) RETURNS bigint
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN ((c).minimum + (SUBSTRING((c).bits FROM ((i * (c).width) + 1) FOR (c).width))::bigint);

--
-- Name: packed_number(public.packed_column, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.packed_number(c public.packed_column, i integer) RETURNS double precision
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN COALESCE(((public.packed_integer(c, i))::double precision / (c).divisor), public.chunk_float(public.packed_integer(c, i), CASE (c).width WHEN 32 THEN 8 ELSE 11 END, CASE (c).width WHEN 32 THEN 23 ELSE 52 END));

--
-- Name: packed_samples(timestamp with time zone, integer, integer, bytea, bytea, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.packed_samples(first_at timestamp with time zone, step_ms integer, samples integer, data bytea, timing bytea, metric_index integer) RETURNS TABLE("time" timestamp with time zone, value double precision, received_at timestamp with time zone, late boolean, held boolean)
    LANGUAGE sql STABLE ROWS 500 PARALLEL SAFE
    BEGIN ATOMIC
 SELECT (columns.origin + ((((1000 * t.whole_ms) + public.packed_integer(columns.us, i.i)))::double precision * '00:00:00.000001'::interval)),
     public.packed_number(columns.numbers, i.i) AS packed_number,
     ((columns.origin + (((t.whole_ms)::double precision + public.packed_number(columns.delay_ms, i.i)) * '00:00:00.001'::interval)) + ((public.packed_integer(columns.delay_us, i.i))::double precision * '00:00:00.000001'::interval)),
     ((public.packed_integer(columns.flags, i.i) % (2)::bigint) = 1),
     (public.packed_integer(columns.flags, i.i) >= 2)
    FROM ((( SELECT date_trunc('milliseconds'::text, packed_samples.first_at, 'UTC'::text) AS origin,
             public.packed_column_at(packed_samples.data, packed_samples.metric_index, packed_samples.samples) AS numbers,
             public.packed_column_at(packed_samples.timing, 0, packed_samples.samples) AS ms,
             public.packed_column_at(packed_samples.timing, 1, packed_samples.samples) AS us,
             public.packed_column_at(packed_samples.timing, 2, packed_samples.samples) AS delay_ms,
             public.packed_column_at(packed_samples.timing, 3, packed_samples.samples) AS delay_us,
             public.packed_column_at(packed_samples.timing, 4, packed_samples.samples) AS flags
          OFFSET 0) columns
      CROSS JOIN generate_series(0, (packed_samples.samples - 1)) i(i))
      CROSS JOIN LATERAL ( SELECT ((i.i * packed_samples.step_ms) + public.packed_integer(columns.ms, i.i)) AS "?column?") t(whole_ms));
END;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: chunk_storage; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.chunk_storage (
    singleton boolean DEFAULT true NOT NULL,
    enabled boolean NOT NULL,
    pack_days boolean DEFAULT false NOT NULL,
    drop_minutes boolean,
    CONSTRAINT chunk_storage_singleton_check CHECK (singleton)
);

--
-- Name: packed_readings; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.packed_readings (
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    min_received_at timestamp with time zone NOT NULL,
    max_received_at timestamp with time zone NOT NULL,
    step_ms integer NOT NULL,
    samples smallint NOT NULL,
    late_samples smallint NOT NULL,
    device_id text NOT NULL,
    metrics bytea NOT NULL,
    data bytea NOT NULL,
    timing bytea NOT NULL,
    minuteless_metrics smallint[]
)
PARTITION BY RANGE (last_at);

--
-- Name: minuteless_rows; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.minuteless_rows AS
 SELECT packed_readings.device_id,
    metric_id.metric_id,
    packed_readings.first_at,
    packed_readings.last_at,
    packed_readings.step_ms,
    packed_readings.samples,
    packed_readings.data,
    packed_readings.timing,
    (POSITION((set_byte('\x00'::bytea, 0, (metric_id.metric_id)::integer)) IN (packed_readings.metrics)) - 1) AS metric_index
   FROM (public.packed_readings
     CROSS JOIN LATERAL unnest(packed_readings.minuteless_metrics) metric_id(metric_id))
  WHERE (( SELECT (chunk_storage.drop_minutes IS NOT NULL)
           FROM public.chunk_storage) AND (packed_readings.minuteless_metrics IS NOT NULL) AND ( SELECT true
           FROM pg_class
          WHERE (pg_class.relname = (to_char((packed_readings.last_at AT TIME ZONE 'UTC'::text), '"readings_minute_p"YYYYMMDD'::text))::name)
         LIMIT 1));

--
-- Name: readings_minute; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.readings_minute (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    readings bigint NOT NULL,
    numbers bigint NOT NULL,
    sum double precision,
    min double precision,
    max double precision
)
PARTITION BY RANGE ("time");

--
-- Name: minute_parts; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.minute_parts AS
 SELECT readings_minute.device_id,
    readings_minute.metric_id,
    readings_minute."time",
    readings_minute.readings,
    readings_minute.numbers,
    readings_minute.sum,
    readings_minute.min,
    readings_minute.max,
    NULL::timestamp with time zone AS at,
    readings_minute."time" AS first_at,
    readings_minute."time" AS last_at
   FROM public.readings_minute
UNION ALL
 SELECT minuteless_rows.device_id,
    minuteless_rows.metric_id,
    date_bin('00:01:00'::interval, packed_samples."time", '1970-01-01 00:00:00+00'::timestamp with time zone) AS "time",
    (1)::bigint AS readings,
    (1)::bigint AS numbers,
        CASE
            WHEN (abs(packed_samples.value) < ('100000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000'::numeric)::double precision) THEN packed_samples.value
            ELSE NULL::double precision
        END AS sum,
    packed_samples.value AS min,
    packed_samples.value AS max,
    packed_samples."time" AS at,
    minuteless_rows.first_at,
    minuteless_rows.last_at
   FROM (public.minuteless_rows
     CROSS JOIN LATERAL public.packed_samples(minuteless_rows.first_at, minuteless_rows.step_ms, (minuteless_rows.samples)::integer, minuteless_rows.data, minuteless_rows.timing, minuteless_rows.metric_index) packed_samples("time", value, received_at, late, held));

--
-- Name: all_minutes; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.all_minutes AS
 SELECT minute_parts.device_id,
    minute_parts.metric_id,
    minute_parts."time",
    (sum(minute_parts.readings))::bigint AS readings,
    (sum(minute_parts.numbers))::bigint AS numbers,
    sum(minute_parts.sum ORDER BY minute_parts.at) AS sum,
    min(minute_parts.min) AS min,
    max(minute_parts.max) AS max
   FROM public.minute_parts
  GROUP BY minute_parts.device_id, minute_parts.metric_id, minute_parts."time";

--
-- Name: minutes_between(text, integer, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.minutes_between(device text, metric integer, from_time timestamp with time zone, to_time timestamp with time zone) RETURNS SETOF public.all_minutes
    LANGUAGE sql STABLE PARALLEL SAFE
    BEGIN ATOMIC
 SELECT minutes_between.device AS device,
     (minutes_between.metric)::smallint AS metric,
     minute_parts."time",
     (sum(minute_parts.readings))::bigint AS sum,
     (sum(minute_parts.numbers))::bigint AS sum,
     sum(minute_parts.sum ORDER BY minute_parts.at) AS sum,
     min(minute_parts.min) AS min,
     max(minute_parts.max) AS max
    FROM public.minute_parts
   WHERE ((minute_parts.device_id = minutes_between.device) AND (minute_parts.metric_id = minutes_between.metric) AND (minute_parts."time" >= minutes_between.from_time) AND (minute_parts."time" < minutes_between.to_time) AND (minute_parts.last_at >= minutes_between.from_time) AND (date_bin('00:01:00'::interval, minute_parts.first_at, '1970-01-01 00:00:00+00'::timestamp with time zone) < minutes_between.to_time) AND (minute_parts.last_at < ((date_trunc('day'::text, (minutes_between.to_time AT TIME ZONE 'UTC'::text)) + '1 day'::interval) AT TIME ZONE 'UTC'::text)))
   GROUP BY minute_parts."time";
END;

--
-- Name: offset_periods(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.offset_periods(device text, metric text) RETURNS TABLE(from_at timestamp with time zone, to_at timestamp with time zone, value_offset double precision)
    LANGUAGE sql STABLE
    AS $$
  SELECT c.in_force_from, least(c.replaced_at, lead(c.in_force_from) OVER (ORDER BY c.id), 'infinity'), c.value_offset
  FROM calibrations c JOIN metrics m USING (device_id, metric_id) WHERE m.device_id = device AND m.name = metric
$$;

--
-- Name: chunk_ranges; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.chunk_ranges (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    from_at timestamp with time zone NOT NULL,
    to_at timestamp with time zone NOT NULL,
    max_span interval NOT NULL
);

--
-- Name: chunks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.chunks (
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    received_at timestamp with time zone NOT NULL,
    samples smallint NOT NULL,
    late_samples smallint NOT NULL,
    held boolean NOT NULL,
    device_id text NOT NULL,
    metrics bytea NOT NULL,
    data bytea NOT NULL,
    jitter bytea NOT NULL
)
PARTITION BY RANGE (last_at);

--
-- Name: metrics; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.metrics (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    name text NOT NULL,
    unit text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    is_number boolean,
    stale_after_s double precision,
    sends_changes boolean,
    label text,
    hidden boolean DEFAULT false NOT NULL,
    merged_into smallint,
    merged_at timestamp with time zone,
    display_unit text,
    counter boolean,
    CONSTRAINT metrics_merge_check CHECK ((((merged_into IS NULL) = (merged_at IS NULL)) AND (merged_into <> metric_id))),
    CONSTRAINT metrics_metric_id_check CHECK (((metric_id >= 1) AND (metric_id <= 64))),
    CONSTRAINT metrics_name_check CHECK ((name ~ '^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$'::text))
);

--
-- Name: readings; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.readings (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    value double precision,
    value_string text,
    value_bool boolean,
    value_sum double precision,
    received_at timestamp with time zone NOT NULL,
    late boolean NOT NULL,
    held boolean DEFAULT false NOT NULL,
    CONSTRAINT readings_check CHECK ((num_nonnulls(value, value_string, value_bool) <= 1)),
    CONSTRAINT readings_check1 CHECK ((num_nonnulls(value, value_string, value_bool, value_sum) >= 1))
)
PARTITION BY RANGE ("time");

--
-- Name: readings_between(text, text, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.readings_between(device text, metric text, from_time timestamp with time zone, to_time timestamp with time zone) RETURNS TABLE("time" timestamp with time zone, value double precision, value_string text, value_bool boolean, value_sum double precision, received_at timestamp with time zone, late boolean, held boolean)
    LANGUAGE sql STABLE PARALLEL SAFE
    BEGIN ATOMIC
 SELECT r."time",
     r.value,
     r.value_string,
     r.value_bool,
     r.value_sum,
     r.received_at,
     r.late,
     r.held
    FROM public.readings r
   WHERE ((r.device_id = readings_between.device) AND (r."time" >= readings_between.from_time) AND (r."time" < readings_between.to_time) AND (r.metric_id = ( SELECT m.metric_id
            FROM public.metrics m
           WHERE ((m.device_id = readings_between.device) AND (m.name = readings_between.metric)))))
 UNION ALL
  SELECT s."time",
     s.value,
     NULL::text,
     NULL::boolean,
     NULL::double precision,
     c.received_at,
     (s.sample < c.late_samples),
     c.held
    FROM (( SELECT c_1.first_at,
             c_1.last_at,
             c_1.received_at,
             c_1.samples,
             c_1.late_samples,
             c_1.held,
             c_1.device_id,
             c_1.metrics,
             c_1.data,
             c_1.jitter,
             (POSITION((set_byte('\x00'::bytea, 0, (m.metric_id)::integer)) IN (c_1.metrics)) - 1) AS metric_index
            FROM ((public.metrics m
              JOIN public.chunk_ranges USING (device_id, metric_id))
              CROSS JOIN public.chunks c_1)
           WHERE ((m.device_id = readings_between.device) AND (m.name = readings_between.metric) AND (c_1.device_id = readings_between.device) AND (c_1.last_at >= readings_between.from_time) AND (c_1.last_at < (readings_between.to_time + '00:01:00'::interval)) AND (c_1.first_at < readings_between.to_time) AND (POSITION((set_byte('\x00'::bytea, 0, (m.metric_id)::integer)) IN (c_1.metrics)) > 0))
          OFFSET 0) c
      CROSS JOIN LATERAL public.chunk_samples(c.first_at, c.last_at, (c.samples)::integer, c.data, c.jitter, c.metric_index) s(sample, "time", value))
   WHERE ((s."time" >= readings_between.from_time) AND (s."time" < readings_between.to_time))
 UNION ALL
  SELECT s."time",
     s.value,
     NULL::text,
     NULL::boolean,
     NULL::double precision,
     s.received_at,
     s.late,
     s.held
    FROM (( SELECT p_1.first_at,
             p_1.last_at,
             p_1.min_received_at,
             p_1.max_received_at,
             p_1.step_ms,
             p_1.samples,
             p_1.late_samples,
             p_1.device_id,
             p_1.metrics,
             p_1.data,
             p_1.timing,
             (POSITION((set_byte('\x00'::bytea, 0, (m.metric_id)::integer)) IN (p_1.metrics)) - 1) AS metric_index
            FROM (public.metrics m
              CROSS JOIN public.packed_readings p_1)
           WHERE ((m.device_id = readings_between.device) AND (m.name = readings_between.metric) AND (p_1.device_id = readings_between.device) AND (p_1.last_at >= readings_between.from_time) AND (p_1.last_at < (readings_between.to_time + '24:00:00'::interval)) AND (p_1.first_at < readings_between.to_time) AND (POSITION((set_byte('\x00'::bytea, 0, (m.metric_id)::integer)) IN (p_1.metrics)) > 0))
          OFFSET 0) p
      CROSS JOIN LATERAL public.packed_samples(p.first_at, p.step_ms, (p.samples)::integer, p.data, p.timing, p.metric_index) s("time", value, received_at, late, held))
   WHERE ((s."time" >= readings_between.from_time) AND (s."time" < readings_between.to_time))
  ORDER BY 1;
END;

--
-- Name: record_former_position(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.record_former_position() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $$
BEGIN
  IF NEW.position IS NULL OR ST_Distance(OLD.position, NEW.position) > 10 THEN
    INSERT INTO former_positions VALUES (OLD.id, date_trunc('milliseconds', now()), OLD.position, OLD.altitude_m)
    ON CONFLICT DO NOTHING;
  END IF;
  RETURN NULL;
END $$;

--
-- Name: record_former_status(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.record_former_status() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  INSERT INTO public.former_statuses VALUES (OLD.id, date_trunc('milliseconds', now()), OLD.status = 'Actual')
  ON CONFLICT DO NOTHING;
  RETURN NULL;
END $$;

--
-- Name: series_parts(text, text, timestamp with time zone, timestamp with time zone); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.series_parts(device text, metric text, from_time timestamp with time zone, to_time timestamp with time zone) RETURNS TABLE("time" timestamp with time zone, at timestamp with time zone, numbers bigint, mean double precision, min double precision, max double precision)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_custom_plan'
    SET jit TO 'off'
    AS $$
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

--
-- Name: voided_times(text, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.voided_times(device text, metric integer) RETURNS tstzmultirange
    LANGUAGE sql STABLE
    AS $$
  SELECT coalesce(range_agg(tstzrange(v.from_at, v.to_at)), '{}') FROM reading_voids v WHERE v.device_id = device AND v.metric_id = metric
$$;

--
-- Name: account_countries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.account_countries (
    account_id text NOT NULL,
    country text NOT NULL,
    first_at timestamp with time zone NOT NULL,
    is_other boolean NOT NULL
);

--
-- Name: account_identities; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.account_identities (
    issuer text NOT NULL,
    subject text NOT NULL,
    account_id text NOT NULL
);

--
-- Name: accounts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.accounts (
    id text NOT NULL,
    handle text NOT NULL,
    name text NOT NULL,
    email_sealed text,
    email_hash bytea,
    role text NOT NULL,
    zones text[],
    password_hash text,
    language text,
    disabled boolean DEFAULT false NOT NULL,
    version integer DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    last_seen_at timestamp with time zone,
    totp_sealed text,
    totp_next_sealed text,
    totp_step bigint,
    pending_email_sealed text,
    email_changed_at timestamp with time zone,
    CONSTRAINT accounts_check CHECK (((email_sealed IS NULL) = (email_hash IS NULL))),
    CONSTRAINT accounts_handle_check CHECK ((handle ~ '^[a-z0-9][a-z0-9._-]{0,31}$'::text)),
    CONSTRAINT accounts_language_check CHECK ((language = ANY (ARRAY['en'::text, 'es'::text]))),
    CONSTRAINT accounts_name_check CHECK (((name <> ''::text) AND (length(name) <= 100))),
    CONSTRAINT accounts_role_check CHECK ((role = ANY (ARRAY['viewer'::text, 'operator'::text, 'admin'::text])))
);

--
-- Name: alert_comments; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alert_comments (
    id bigint NOT NULL,
    alert_id uuid NOT NULL,
    author text NOT NULL,
    written_at timestamp with time zone DEFAULT now() NOT NULL,
    text text NOT NULL,
    CONSTRAINT alert_comments_text_check CHECK (((text <> ''::text) AND (length(text) <= 2000)))
);

--
-- Name: alert_comments_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.alert_comments ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.alert_comments_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

--
-- Name: alert_tallies; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alert_tallies (
    alert_id uuid NOT NULL,
    name text NOT NULL,
    value double precision NOT NULL
);

--
-- Name: alert_transitions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alert_transitions (
    alert_id uuid NOT NULL,
    version integer NOT NULL,
    cursor text NOT NULL,
    kind text NOT NULL,
    actor text NOT NULL,
    at timestamp with time zone NOT NULL,
    decided_at timestamp with time zone NOT NULL,
    evidence jsonb NOT NULL,
    note text,
    severity text,
    acknowledged_by text,
    CONSTRAINT alert_transitions_kind_check CHECK ((kind = ANY (ARRAY['raised'::text, 'updated'::text, 'cleared'::text, 'cancelled'::text]))),
    CONSTRAINT alert_transitions_version_check CHECK ((version > 0))
);

--
-- Name: alert_witnesses; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alert_witnesses (
    alert_id uuid NOT NULL,
    device_id text NOT NULL,
    "position" public.geography(Point,4326),
    distance_m double precision,
    no_vote jsonb,
    waveform json
);

--
-- Name: alerts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alerts (
    id uuid NOT NULL,
    rule_id text NOT NULL,
    subject text NOT NULL,
    version integer NOT NULL,
    state text NOT NULL,
    severity text NOT NULL,
    status text NOT NULL,
    headline text NOT NULL,
    "position" public.geography(Point,4326),
    raised_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone,
    updated_at timestamp with time zone NOT NULL,
    acknowledged_by text,
    acknowledged_at timestamp with time zone,
    zones text[],
    rule_kind text,
    rule jsonb,
    acknowledged_until timestamp with time zone,
    delay jsonb,
    evidence text DEFAULT 'due'::text,
    cause text,
    cause_by text,
    cause_at timestamp with time zone,
    rule_extensions jsonb,
    past boolean DEFAULT false NOT NULL,
    excursion jsonb,
    excursion_due_at timestamp with time zone DEFAULT now(),
    incident_id uuid,
    follows uuid,
    end_reason text,
    recurrence_id uuid,
    crossing integer,
    settles_at timestamp with time zone,
    incident_acknowledged jsonb,
    CONSTRAINT alerts_cause_check CHECK (((cause <> ''::text) AND (length(cause) <= 100))),
    CONSTRAINT alerts_evidence_check CHECK ((evidence = ANY (ARRAY['due'::text, 'begun'::text, 'kept'::text]))),
    CONSTRAINT alerts_state_check CHECK ((state = ANY (ARRAY['active'::text, 'cleared'::text, 'cancelled'::text]))),
    CONSTRAINT alerts_version_check CHECK ((version > 0))
);

--
-- Name: all_readings; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.all_readings AS
 SELECT readings.device_id,
    readings.metric_id,
    readings."time",
    readings.value,
    readings.value_string,
    readings.value_bool,
    readings.value_sum,
    readings.received_at,
    readings.late,
    readings.held,
    readings."time" AS last_at
   FROM public.readings
UNION ALL
 SELECT c.device_id,
    (get_byte(c.metrics, metric_index.metric_index))::smallint AS metric_id,
    s."time",
    s.value,
    NULL::text AS value_string,
    NULL::boolean AS value_bool,
    NULL::double precision AS value_sum,
    c.received_at,
    (s.sample < c.late_samples) AS late,
    c.held,
    c.last_at
   FROM ((public.chunks c
     CROSS JOIN LATERAL unnest(ARRAY( SELECT generate_series(0, (length(c.metrics) - 1)) AS generate_series)) metric_index(metric_index))
     CROSS JOIN LATERAL public.chunk_samples(c.first_at, c.last_at, (c.samples)::integer, c.data, c.jitter, metric_index.metric_index) s(sample, "time", value))
UNION ALL
 SELECT p.device_id,
    (get_byte(p.metrics, metric_index.metric_index))::smallint AS metric_id,
    s."time",
    s.value,
    NULL::text AS value_string,
    NULL::boolean AS value_bool,
    NULL::double precision AS value_sum,
    s.received_at,
    s.late,
    s.held,
    s."time" AS last_at
   FROM ((public.packed_readings p
     CROSS JOIN LATERAL unnest(ARRAY( SELECT generate_series(0, (length(p.metrics) - 1)) AS generate_series)) metric_index(metric_index))
     CROSS JOIN LATERAL public.packed_samples(p.first_at, p.step_ms, (p.samples)::integer, p.data, p.timing, metric_index.metric_index) s("time", value, received_at, late, held));

--
-- Name: allowed_addresses; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.allowed_addresses (
    address inet NOT NULL,
    port integer NOT NULL,
    CONSTRAINT allowed_addresses_port_check CHECK (((port >= 1) AND (port <= 65535)))
);

--
-- Name: api_blocks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.api_blocks (
    id uuid NOT NULL,
    address inet,
    country text,
    who text,
    reason text,
    made_by text NOT NULL,
    offence integer DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone,
    ended_at timestamp with time zone,
    CONSTRAINT api_blocks_check CHECK (((address IS NULL) <> (country IS NULL))),
    CONSTRAINT api_blocks_check1 CHECK (((who IS NULL) OR (address IS NOT NULL))),
    CONSTRAINT api_blocks_country_check CHECK ((country ~ '^[A-Z]{2}$'::text))
);

--
-- Name: api_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.api_keys (
    id text NOT NULL,
    device_id text NOT NULL,
    secret_hash bytea NOT NULL,
    not_before timestamp with time zone,
    not_after timestamp with time zone,
    revoked_at timestamp with time zone,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    registry_version bigint NOT NULL,
    broker_hash text,
    CONSTRAINT api_keys_broker_hash_check CHECK ((broker_hash ~ '^\$7\$[0-9]+\$[A-Za-z0-9+/=]+\$[A-Za-z0-9+/=]+$'::text)),
    CONSTRAINT api_keys_secret_hash_check CHECK ((length(secret_hash) = 32))
);

--
-- Name: api_requests; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.api_requests (
    "time" timestamp with time zone NOT NULL,
    id integer NOT NULL,
    address inet,
    method text NOT NULL,
    route text,
    probe text,
    status smallint NOT NULL,
    refused boolean NOT NULL,
    who text,
    tried text,
    country text,
    city text,
    times integer NOT NULL
)
PARTITION BY RANGE ("time");

--
-- Name: api_visits; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.api_visits (
    "time" timestamp with time zone NOT NULL,
    address inet NOT NULL,
    who text NOT NULL,
    answered bigint NOT NULL,
    refused bigint NOT NULL,
    country text,
    city text
);

--
-- Name: archive_blocks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_blocks (
    day_end timestamp with time zone NOT NULL,
    device_id text NOT NULL,
    object text NOT NULL,
    start integer NOT NULL,
    bytes integer NOT NULL,
    sha256 text NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    readings integer NOT NULL,
    fingerprint bigint NOT NULL,
    newest jsonb NOT NULL,
    staged boolean DEFAULT true NOT NULL
);

--
-- Name: archive_holds; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_holds (
    from_at timestamp with time zone NOT NULL,
    to_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL
);

--
-- Name: archive_unused_objects; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_unused_objects (
    object text NOT NULL,
    since timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: audit_entries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.audit_entries (
    seq bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    subject text NOT NULL,
    entry text NOT NULL,
    hash text NOT NULL,
    CONSTRAINT audit_entries_hash_check CHECK ((hash ~ '^[0-9a-f]{64}$'::text))
)
PARTITION BY RANGE (at);

--
-- Name: audit_head; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.audit_head (
    singleton boolean DEFAULT true NOT NULL,
    seq bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    hash text NOT NULL,
    anchor_seq bigint DEFAULT 0 NOT NULL,
    anchor_hash text DEFAULT ''::text NOT NULL,
    CONSTRAINT audit_head_singleton_check CHECK (singleton)
);

--
-- Name: calibrations; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.calibrations (
    id bigint NOT NULL,
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    value_offset double precision NOT NULL,
    calibrated_on date NOT NULL,
    certificate text NOT NULL,
    due_on date NOT NULL,
    in_force_from timestamp with time zone NOT NULL,
    replaced_at timestamp with time zone,
    recorded_at timestamp with time zone NOT NULL,
    recorded_by text NOT NULL
);

--
-- Name: calibrations_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.calibrations ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.calibrations_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

--
-- Name: catalogue_events; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.catalogue_events (
    id text NOT NULL,
    at timestamp with time zone NOT NULL,
    event jsonb NOT NULL,
    absences integer DEFAULT 0 NOT NULL
);

--
-- Name: channels; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.channels (
    id text NOT NULL,
    kind text NOT NULL,
    name text NOT NULL,
    settings jsonb NOT NULL,
    sealed text NOT NULL,
    disabled boolean DEFAULT false NOT NULL,
    failing_since timestamp with time zone,
    failure text,
    version integer DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    zones text[],
    needs_review boolean DEFAULT false NOT NULL,
    owner text,
    suspended boolean DEFAULT false NOT NULL,
    CONSTRAINT channels_id_check CHECK ((id ~ '^[a-z0-9][a-z0-9-]{0,63}$'::text)),
    CONSTRAINT channels_name_check CHECK (((name <> ''::text) AND (length(name) <= 100))),
    CONSTRAINT channels_zones_check CHECK ((cardinality(zones) > 0))
);

--
-- Name: counter_restarts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.counter_restarts (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    at timestamp with time zone NOT NULL,
    is_replacement boolean NOT NULL
);

--
-- Name: rules; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.rules (
    id text NOT NULL,
    version integer NOT NULL,
    kind text NOT NULL,
    definition jsonb NOT NULL,
    enabled boolean NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    registry_version bigint NOT NULL,
    extensions jsonb NOT NULL,
    CONSTRAINT rules_version_check CHECK ((version > 0))
);

--
-- Name: current_rules; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.current_rules AS
 SELECT r.id,
    r.version,
    r.kind,
    r.enabled,
    r.created_at,
    r.registry_version,
    r.definition AS stored_definition,
    r.extensions,
    (r.definition || ( SELECT COALESCE(jsonb_object_agg(jsonb_each.key, jsonb_each.value), '{}'::jsonb) AS "coalesce"
           FROM jsonb_each(r.extensions) jsonb_each(key, value)
          WHERE (jsonb_each.key = ANY ('{intensity_levels,strong_motion,adaptive,or_below,per_metric,removed_probes,sends_changes}'::text[])))) AS definition
   FROM public.rules r
  WHERE (NOT (EXISTS ( SELECT
           FROM public.rules newer
          WHERE ((newer.id = r.id) AND (newer.version > r.version)))));

--
-- Name: data_centres; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.data_centres (
    singleton boolean DEFAULT true NOT NULL,
    definition jsonb NOT NULL,
    CONSTRAINT data_centres_singleton_check CHECK (singleton)
);

--
-- Name: deliveries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.deliveries (
    id uuid NOT NULL,
    purpose text NOT NULL,
    alert_id uuid,
    alert_version integer,
    kind text,
    severity text,
    route_id text,
    channel_id text NOT NULL,
    recipient text NOT NULL,
    about jsonb,
    state text DEFAULT 'waiting'::text NOT NULL,
    reason text,
    attempts integer DEFAULT 0 NOT NULL,
    next_channels text[] DEFAULT '{}'::text[] NOT NULL,
    instead_of uuid,
    told_as uuid,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    wanted_at timestamp with time zone DEFAULT now() NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    queued_at timestamp with time zone,
    done_at timestamp with time zone,
    repeated_at timestamp with time zone,
    CONSTRAINT deliveries_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'delivered'::text, 'failed'::text, 'skipped'::text])))
);

--
-- Name: delivery_attempts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.delivery_attempts (
    delivery_id uuid NOT NULL,
    attempt integer NOT NULL,
    channel_id text NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    took_ms integer NOT NULL,
    failure text
);

--
-- Name: demo; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.demo (
    singleton boolean DEFAULT true NOT NULL,
    state text NOT NULL,
    state_changed_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    has_sites boolean DEFAULT false NOT NULL,
    CONSTRAINT demo_singleton_check CHECK (singleton),
    CONSTRAINT demo_state_check CHECK ((state = ANY (ARRAY['installed'::text, 'removing'::text, 'removed'::text])))
);

--
-- Name: demo_devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.demo_devices (
    device_id text NOT NULL
);

--
-- Name: demo_rules; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.demo_rules (
    rule_id text NOT NULL,
    definition jsonb NOT NULL
);

--
-- Name: detection_periods; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.detection_periods (
    starts_at timestamp with time zone NOT NULL,
    ends_at timestamp with time zone NOT NULL
);

--
-- Name: device_clocks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_clocks (
    device_id text NOT NULL,
    offset_ms integer NOT NULL,
    lowest_ms integer NOT NULL,
    highest_ms integer NOT NULL,
    samples_ms integer[] NOT NULL,
    envelopes bigint NOT NULL,
    updated_at timestamp with time zone NOT NULL
);

--
-- Name: device_config_key; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_config_key (
    id text NOT NULL,
    sealed text NOT NULL,
    CONSTRAINT device_config_key_id_check CHECK ((id = 'config'::text))
);

--
-- Name: device_configs; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_configs (
    device_id text NOT NULL,
    settings jsonb NOT NULL,
    version bigint NOT NULL,
    signed text NOT NULL
);

--
-- Name: device_hours; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_hours (
    device_id text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    samples integer NOT NULL,
    heard integer NOT NULL,
    packs bigint NOT NULL
)
PARTITION BY RANGE ("time");

--
-- Name: device_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_keys (
    device_id text NOT NULL,
    key_id text NOT NULL,
    public_key bytea NOT NULL,
    thumbprint text NOT NULL,
    not_before timestamp with time zone,
    not_after timestamp with time zone,
    revoked_at timestamp with time zone,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT device_keys_key_id_check CHECK ((key_id ~ '^[A-Za-z0-9_-]{1,32}$'::text)),
    CONSTRAINT device_keys_public_key_check CHECK ((length(public_key) = 65))
);

--
-- Name: device_maintenance; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_maintenance (
    device_id text NOT NULL,
    starts_at timestamp with time zone NOT NULL,
    ends_at timestamp with time zone NOT NULL,
    note text,
    started_by text NOT NULL,
    CONSTRAINT device_maintenance_check CHECK ((ends_at >= starts_at))
);

--
-- Name: device_positions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.device_positions (
    device_id text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    "position" public.geography(Point,4326) NOT NULL,
    altitude_m double precision,
    received_at timestamp with time zone NOT NULL
)
PARTITION BY RANGE ("time");

--
-- Name: devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.devices (
    id text NOT NULL,
    class text DEFAULT 'fixed'::text NOT NULL,
    disabled boolean DEFAULT false NOT NULL,
    site text,
    owner text,
    "position" public.geography(Point,4326),
    altitude_m double precision,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    registry_version bigint NOT NULL,
    position_at timestamp with time zone,
    status text DEFAULT 'Actual'::text NOT NULL,
    tags text[] DEFAULT '{}'::text[] NOT NULL,
    name text,
    retired_at timestamp with time zone,
    version integer DEFAULT 1 NOT NULL,
    report_interval_s integer,
    replaced_at timestamp with time zone,
    stale_after_s double precision,
    CONSTRAINT devices_class_check CHECK ((class = ANY (ARRAY['fixed'::text, 'mobile'::text]))),
    CONSTRAINT devices_id_check CHECK ((id ~ '^[A-Za-z0-9][A-Za-z0-9:._-]{0,127}$'::text)),
    CONSTRAINT devices_name_check CHECK (((name <> ''::text) AND (length(name) <= 200))),
    CONSTRAINT devices_report_interval_s_check CHECK ((report_interval_s > 0)),
    CONSTRAINT devices_retired_check CHECK (((retired_at IS NULL) OR disabled)),
    CONSTRAINT devices_status_check CHECK ((status = ANY (ARRAY['Actual'::text, 'Exercise'::text, 'Test'::text])))
);

--
-- Name: doubted_alerts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doubted_alerts (
    alert_id uuid NOT NULL
);

--
-- Name: drill_people; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.drill_people (
    drill_id uuid NOT NULL,
    account_id text NOT NULL,
    answered_at timestamp with time zone,
    channel_id text
);

--
-- Name: drills; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.drills (
    id uuid NOT NULL,
    name text NOT NULL,
    created_by text NOT NULL,
    time_zone text NOT NULL,
    starts_at timestamp with time zone NOT NULL,
    ends_at timestamp with time zone NOT NULL,
    ended_by uuid,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT drills_name_check CHECK (((name <> ''::text) AND (length(name) <= 100)))
);

--
-- Name: enrolment_tokens; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.enrolment_tokens (
    hash bytea NOT NULL,
    device_id text,
    class text DEFAULT 'fixed'::text NOT NULL,
    site text,
    owner text,
    "position" public.geography(Point,4326),
    expires_at timestamp with time zone NOT NULL,
    used_at timestamp with time zone,
    used_by text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    registry_version bigint NOT NULL,
    CONSTRAINT enrolment_tokens_check CHECK (((used_at IS NULL) = (used_by IS NULL))),
    CONSTRAINT enrolment_tokens_class_check CHECK ((class = ANY (ARRAY['fixed'::text, 'mobile'::text]))),
    CONSTRAINT enrolment_tokens_device_id_check CHECK ((device_id ~ '^[A-Za-z0-9][A-Za-z0-9:._-]{0,127}$'::text)),
    CONSTRAINT enrolment_tokens_hash_check CHECK ((length(hash) = 32))
);

--
-- Name: erased_devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.erased_devices (
    id bigint NOT NULL,
    device_id text NOT NULL,
    name text,
    site text,
    zones text[] NOT NULL,
    in_service_from timestamp with time zone NOT NULL,
    in_service_to timestamp with time zone NOT NULL,
    alerts integer NOT NULL,
    thumbprints text[] NOT NULL,
    reason text NOT NULL,
    erased_by text NOT NULL,
    erased_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone
);

--
-- Name: erased_devices_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.erased_devices ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.erased_devices_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

--
-- Name: firmware_images; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.firmware_images (
    sha256 text NOT NULL,
    board text NOT NULL,
    version text NOT NULL,
    size integer NOT NULL,
    signature text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: firmware_pieces; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.firmware_pieces (
    sha256 text NOT NULL,
    start_byte integer NOT NULL,
    content bytea NOT NULL
);

--
-- Name: fleet_quarters; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.fleet_quarters (
    "time" timestamp with time zone NOT NULL,
    zones text[] NOT NULL,
    packs bigint DEFAULT 0 NOT NULL,
    readings bigint DEFAULT 0 NOT NULL,
    samples integer DEFAULT 0 NOT NULL,
    devices bigint DEFAULT 0 NOT NULL,
    heard bigint DEFAULT 0 NOT NULL
);

--
-- Name: former_positions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.former_positions (
    device_id text NOT NULL,
    until timestamp with time zone NOT NULL,
    "position" public.geography(Point,4326) NOT NULL,
    altitude_m double precision
);

--
-- Name: former_statuses; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.former_statuses (
    device_id text NOT NULL,
    until timestamp with time zone NOT NULL,
    was_actual boolean NOT NULL
);

--
-- Name: gateway_devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.gateway_devices (
    device_id text NOT NULL,
    gateway_id text NOT NULL,
    sensor text NOT NULL,
    model text,
    fields jsonb,
    key_id text,
    saved_owner text,
    origin text,
    metric_origins jsonb
);

--
-- Name: gateways; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.gateways (
    id text NOT NULL,
    token_hash bytea NOT NULL,
    token_expires_at timestamp with time zone NOT NULL,
    secret_hash bytea,
    trusted boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    enrolled_at timestamp with time zone,
    revoked_at timestamp with time zone,
    ignored_sensors text[] DEFAULT '{}'::text[] NOT NULL,
    CONSTRAINT gateways_id_check CHECK ((id ~ '^[a-z0-9][a-z0-9-]{0,63}$'::text))
);

--
-- Name: installation; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.installation (
    singleton boolean DEFAULT true NOT NULL,
    monitors text NOT NULL,
    CONSTRAINT installation_singleton_check CHECK (singleton)
);

--
-- Name: invitations; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.invitations (
    id text NOT NULL,
    code_hash bytea NOT NULL,
    role text NOT NULL,
    zones text[],
    created_by text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    CONSTRAINT invitations_role_check CHECK ((role = ANY (ARRAY['viewer'::text, 'operator'::text, 'admin'::text])))
);

--
-- Name: ip_blocks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ip_blocks (
    network cidr NOT NULL,
    reason text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone,
    ended_at timestamp with time zone,
    registry_version bigint NOT NULL
);

--
-- Name: log_epochs; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_epochs (
    shard smallint NOT NULL,
    epoch text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: machine_tokens; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.machine_tokens (
    id text NOT NULL,
    name text NOT NULL,
    secret_hash bytea NOT NULL,
    scopes text[] NOT NULL,
    zones text[],
    account_id text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone,
    used_at timestamp with time zone,
    revoked_at timestamp with time zone,
    CONSTRAINT machine_tokens_name_check CHECK (((name <> ''::text) AND (length(name) <= 100))),
    CONSTRAINT machine_tokens_scopes_check CHECK (((scopes <@ ARRAY['read'::text, 'operate'::text, 'administer'::text]) AND (cardinality(scopes) > 0)))
);

--
-- Name: metric_descriptions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.metric_descriptions (
    device_id text NOT NULL,
    metric text NOT NULL,
    unit text NOT NULL,
    is_stated boolean NOT NULL,
    counter boolean
);

--
-- Name: newest_positions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.newest_positions (
    device_id text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    "position" public.geography(Point,4326) NOT NULL,
    altitude_m double precision
);

--
-- Name: outage_devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outage_devices (
    outage_id uuid NOT NULL,
    device_id text NOT NULL,
    zones text[] DEFAULT '{}'::text[] NOT NULL,
    silent_since timestamp with time zone NOT NULL,
    back_at timestamp with time zone,
    release_at timestamp with time zone,
    is_unwatched boolean DEFAULT false NOT NULL
);

--
-- Name: outages; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outages (
    id uuid NOT NULL,
    cause text NOT NULL,
    subject text,
    subject_name text,
    began_at timestamp with time zone NOT NULL,
    recovered_at timestamp with time zone,
    ended_at timestamp with time zone,
    acknowledgements jsonb DEFAULT '[]'::jsonb NOT NULL
);

--
-- Name: packed_ranges; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.packed_ranges (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    from_at timestamp with time zone NOT NULL,
    to_at timestamp with time zone NOT NULL
);

--
-- Name: places; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.places (
    id text NOT NULL,
    name text NOT NULL,
    "position" public.geography(Point,4326) NOT NULL,
    rank integer NOT NULL,
    registry_version bigint NOT NULL,
    CONSTRAINT places_id_check CHECK ((id ~ '^[a-z0-9][a-z0-9-]{0,63}$'::text))
);

--
-- Name: places_rank_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.places ALTER COLUMN rank ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.places_rank_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

--
-- Name: premises; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.premises (
    singleton boolean DEFAULT true NOT NULL,
    name text NOT NULL,
    address text NOT NULL,
    CONSTRAINT premises_singleton_check CHECK (singleton)
);

--
-- Name: proofs; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.proofs (
    link text NOT NULL,
    proved_at timestamp with time zone,
    failure text,
    looked_at timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: prover; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.prover (
    id text NOT NULL,
    public_key bytea NOT NULL,
    thumbprint text NOT NULL,
    api_key_id text NOT NULL,
    api_key_hash bytea NOT NULL,
    secrets_sealed text NOT NULL,
    registry_version bigint NOT NULL,
    CONSTRAINT prover_id_check CHECK ((id = 'telltale:prover'::text))
);

--
-- Name: public_page; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.public_page (
    singleton boolean DEFAULT true NOT NULL,
    settings jsonb NOT NULL,
    CONSTRAINT public_page_singleton_check CHECK (singleton)
);

--
-- Name: push_subscriptions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.push_subscriptions (
    id text NOT NULL,
    account_id text NOT NULL,
    sealed text NOT NULL,
    label text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: reading_voids; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.reading_voids (
    id bigint NOT NULL,
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    from_at timestamp with time zone NOT NULL,
    to_at timestamp with time zone NOT NULL,
    reason text NOT NULL,
    recorded_at timestamp with time zone DEFAULT now() NOT NULL,
    recorded_by text NOT NULL,
    CONSTRAINT reading_voids_check CHECK ((from_at < to_at))
);

--
-- Name: reading_voids_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.reading_voids ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.reading_voids_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

--
-- Name: readings_hour; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.readings_hour (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    readings bigint NOT NULL,
    numbers bigint NOT NULL,
    sum double precision,
    min double precision,
    max double precision
)
PARTITION BY RANGE ("time");

--
-- Name: recovery_codes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.recovery_codes (
    account_id text NOT NULL,
    code_hash bytea NOT NULL
);

--
-- Name: refused_quarters; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.refused_quarters (
    "time" timestamp with time zone NOT NULL,
    code text NOT NULL,
    device_id text NOT NULL,
    refused bigint NOT NULL
);

--
-- Name: registry_requests; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.registry_requests (
    id text NOT NULL,
    kind text NOT NULL,
    outcome jsonb NOT NULL,
    decided_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT registry_requests_kind_check CHECK ((kind = ANY (ARRAY['enrolment'::text, 'key'::text])))
);

--
-- Name: registry_state; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.registry_state (
    singleton boolean DEFAULT true NOT NULL,
    version bigint NOT NULL,
    trust_version bigint DEFAULT 1 NOT NULL,
    CONSTRAINT registry_state_singleton_check CHECK (singleton)
);

--
-- Name: report_emails; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.report_emails (
    id text NOT NULL,
    schedule_id uuid NOT NULL,
    recipient integer NOT NULL,
    summary json NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now(),
    failure text
);

--
-- Name: report_schedules; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.report_schedules (
    id uuid NOT NULL,
    devices text[] NOT NULL,
    tags text[] NOT NULL,
    period text NOT NULL,
    time_zone text NOT NULL,
    language text NOT NULL,
    channel_id text,
    recipients_sealed text NOT NULL,
    created_by text NOT NULL,
    zones text[],
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    next_from date NOT NULL,
    due_at timestamp with time zone NOT NULL,
    failure text,
    last_sent_at timestamp with time zone,
    resumes_at timestamp with time zone,
    sites text[] DEFAULT '{}'::text[] NOT NULL,
    CONSTRAINT report_schedules_period_check CHECK ((period = ANY (ARRAY['weekly'::text, 'monthly'::text])))
);

--
-- Name: resident_push_key; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.resident_push_key (
    id text NOT NULL,
    sealed text NOT NULL,
    CONSTRAINT resident_push_key_id_check CHECK ((id = 'vapid'::text))
);

--
-- Name: resident_push_subscribers; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.resident_push_subscribers (
    id text NOT NULL,
    sealed text NOT NULL,
    preferences jsonb NOT NULL
);

--
-- Name: rollout_devices; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.rollout_devices (
    rollout_id text NOT NULL,
    device_id text NOT NULL,
    state text NOT NULL,
    reason text,
    since timestamp with time zone DEFAULT now() NOT NULL,
    attempt jsonb
);

--
-- Name: rollouts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.rollouts (
    id text NOT NULL,
    change jsonb NOT NULL,
    state text DEFAULT 'running'::text NOT NULL,
    waiting_for text,
    batch_size integer NOT NULL,
    allow_quorum_gap boolean NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

--
-- Name: route_accounts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.route_accounts (
    account_id text NOT NULL,
    follows_routes boolean NOT NULL
);

--
-- Name: routes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.routes (
    id text NOT NULL,
    definition jsonb NOT NULL,
    reach text[],
    disabled boolean DEFAULT false NOT NULL,
    version integer DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    all_clear boolean DEFAULT false NOT NULL,
    min_intensity double precision,
    tag_filter jsonb,
    acknowledge_by_link boolean DEFAULT false NOT NULL,
    language text,
    drills boolean,
    owner text,
    CONSTRAINT routes_id_check CHECK ((id ~ '^[a-z0-9][a-z0-9-]{0,63}$'::text)),
    CONSTRAINT routes_min_intensity_check CHECK (((min_intensity >= (3)::double precision) AND (min_intensity <= (10)::double precision)))
);

--
-- Name: sample_rates; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.sample_rates (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    periods jsonb NOT NULL,
    checked_at timestamp with time zone NOT NULL
);

--
-- Name: schema_migrations; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.schema_migrations (
    id integer NOT NULL,
    name character varying(255) NOT NULL,
    run_on timestamp without time zone NOT NULL
);

--
-- Name: schema_migrations_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.schema_migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

--
-- Name: schema_migrations_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.schema_migrations_id_seq OWNED BY public.schema_migrations.id;

--
-- Name: security_events; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.security_events (
    id uuid NOT NULL,
    kind text NOT NULL,
    at timestamp with time zone NOT NULL,
    device_id text,
    address inet,
    code text,
    actor text NOT NULL,
    detail jsonb NOT NULL,
    stored_at timestamp with time zone DEFAULT now() NOT NULL,
    who text,
    CONSTRAINT security_events_kind_check CHECK ((kind ~ '^[a-z][a-z-]{0,39}$'::text))
);

--
-- Name: sent_labels; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.sent_labels (
    device_id text NOT NULL,
    name text NOT NULL,
    reported_json text NOT NULL,
    shown text
);

--
-- Name: sessions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.sessions (
    id text NOT NULL,
    account_id text NOT NULL,
    client text NOT NULL,
    generation integer DEFAULT 0 NOT NULL,
    replaced_at_ms double precision[] DEFAULT '{}'::double precision[] NOT NULL,
    address text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    refreshed_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone,
    ended_why text,
    method text,
    max_expires_at timestamp with time zone,
    CONSTRAINT sessions_client_check CHECK ((client = ANY (ARRAY['browser'::text, 'script'::text])))
);

--
-- Name: sign_in_links; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.sign_in_links (
    code_hash bytea NOT NULL,
    account_id text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    method text DEFAULT 'link'::text NOT NULL
);

--
-- Name: station_codes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.station_codes (
    code text NOT NULL,
    device_id text NOT NULL,
    CONSTRAINT station_codes_code_check CHECK ((code ~ '^[A-Z0-9]{1,5}$'::text))
);

--
-- Name: stopped_mails; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.stopped_mails (
    route_id text NOT NULL,
    account_id text NOT NULL,
    stopped_at timestamp with time zone DEFAULT now() NOT NULL
);

--
-- Name: storage_samples; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.storage_samples (
    "time" timestamp with time zone NOT NULL,
    bytes bigint NOT NULL,
    demo_filling boolean NOT NULL
);

--
-- Name: street_map; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.street_map (
    singleton boolean DEFAULT true NOT NULL,
    definition jsonb NOT NULL,
    CONSTRAINT street_map_singleton_check CHECK (singleton)
);

--
-- Name: subscribers; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.subscribers (
    id uuid NOT NULL,
    email_sealed text NOT NULL,
    email_hash bytea NOT NULL,
    place text NOT NULL,
    "position" public.geography(Point,4326) NOT NULL,
    radius_m integer NOT NULL,
    language text NOT NULL,
    time_zone text NOT NULL,
    confirmed_at timestamp with time zone,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    min_intensity double precision,
    drills boolean DEFAULT false NOT NULL,
    CONSTRAINT subscribers_min_intensity_check CHECK (((min_intensity >= (3)::double precision) AND (min_intensity <= (10)::double precision))),
    CONSTRAINT subscribers_place_check CHECK (((place <> ''::text) AND (length(place) <= 100))),
    CONSTRAINT subscribers_radius_m_check CHECK ((radius_m > 0))
);

--
-- Name: track_record; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.track_record (
    at timestamp with time zone NOT NULL,
    alert_id uuid,
    entry jsonb NOT NULL,
    is_counted boolean NOT NULL,
    is_told boolean NOT NULL
);

--
-- Name: track_record_settings; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.track_record_settings (
    singleton boolean DEFAULT true NOT NULL,
    catalogue jsonb,
    is_public boolean DEFAULT false NOT NULL,
    claimed_at timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL,
    read_at timestamp with time zone,
    month_read_at timestamp with time zone,
    problem text,
    left_out jsonb,
    CONSTRAINT track_record_settings_singleton_check CHECK (singleton)
);

--
-- Name: voided_hours; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.voided_hours (
    device_id text NOT NULL,
    metric_id smallint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    stored_readings bigint NOT NULL,
    numbers bigint NOT NULL,
    sum double precision,
    min double precision,
    max double precision
);

--
-- Name: zones; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.zones (
    id text NOT NULL,
    name text NOT NULL,
    area public.geometry(MultiPolygon,4326) NOT NULL,
    registry_version bigint NOT NULL,
    version integer DEFAULT 1 NOT NULL,
    is_site boolean DEFAULT false NOT NULL,
    CONSTRAINT zones_area_check CHECK (public.st_isvalid(area)),
    CONSTRAINT zones_id_check CHECK ((id ~ '^[a-z0-9][a-z0-9-]{0,63}$'::text)),
    CONSTRAINT zones_site_has_no_area CHECK (((NOT is_site) OR public.st_isempty(area)))
);

--
-- Name: schema_migrations id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.schema_migrations ALTER COLUMN id SET DEFAULT nextval('public.schema_migrations_id_seq'::regclass);

--
-- Name: account_countries account_countries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account_countries
    ADD CONSTRAINT account_countries_pkey PRIMARY KEY (account_id, country);

--
-- Name: account_identities account_identities_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account_identities
    ADD CONSTRAINT account_identities_pkey PRIMARY KEY (issuer, subject);

--
-- Name: accounts accounts_email_hash_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.accounts
    ADD CONSTRAINT accounts_email_hash_key UNIQUE (email_hash);

--
-- Name: accounts accounts_handle_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.accounts
    ADD CONSTRAINT accounts_handle_key UNIQUE (handle);

--
-- Name: accounts accounts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.accounts
    ADD CONSTRAINT accounts_pkey PRIMARY KEY (id);

--
-- Name: alert_comments alert_comments_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_comments
    ADD CONSTRAINT alert_comments_pkey PRIMARY KEY (id);

--
-- Name: alert_tallies alert_tallies_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_tallies
    ADD CONSTRAINT alert_tallies_pkey PRIMARY KEY (alert_id, name);

--
-- Name: alert_transitions alert_transitions_cursor_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_transitions
    ADD CONSTRAINT alert_transitions_cursor_key UNIQUE (cursor);

--
-- Name: alert_transitions alert_transitions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_transitions
    ADD CONSTRAINT alert_transitions_pkey PRIMARY KEY (alert_id, version);

--
-- Name: alert_witnesses alert_witnesses_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_witnesses
    ADD CONSTRAINT alert_witnesses_pkey PRIMARY KEY (alert_id, device_id);

--
-- Name: alerts alerts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alerts
    ADD CONSTRAINT alerts_pkey PRIMARY KEY (id);

--
-- Name: allowed_addresses allowed_addresses_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.allowed_addresses
    ADD CONSTRAINT allowed_addresses_pkey PRIMARY KEY (address, port);

--
-- Name: api_blocks api_blocks_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.api_blocks
    ADD CONSTRAINT api_blocks_pkey PRIMARY KEY (id);

--
-- Name: api_keys api_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.api_keys
    ADD CONSTRAINT api_keys_pkey PRIMARY KEY (id);

--
-- Name: api_visits api_visits_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.api_visits
    ADD CONSTRAINT api_visits_pkey PRIMARY KEY ("time", address, who);

--
-- Name: archive_blocks archive_blocks_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_blocks
    ADD CONSTRAINT archive_blocks_pkey PRIMARY KEY (day_end, device_id, object, start);

--
-- Name: archive_unused_objects archive_unused_objects_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_unused_objects
    ADD CONSTRAINT archive_unused_objects_pkey PRIMARY KEY (object);

--
-- Name: audit_entries audit_entries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit_entries
    ADD CONSTRAINT audit_entries_pkey PRIMARY KEY (seq, at);

--
-- Name: audit_head audit_head_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit_head
    ADD CONSTRAINT audit_head_pkey PRIMARY KEY (singleton);

--
-- Name: calibrations calibrations_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.calibrations
    ADD CONSTRAINT calibrations_pkey PRIMARY KEY (id);

--
-- Name: catalogue_events catalogue_events_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.catalogue_events
    ADD CONSTRAINT catalogue_events_pkey PRIMARY KEY (id);

--
-- Name: channels channels_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.channels
    ADD CONSTRAINT channels_pkey PRIMARY KEY (id);

--
-- Name: chunk_ranges chunk_ranges_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.chunk_ranges
    ADD CONSTRAINT chunk_ranges_pkey PRIMARY KEY (device_id, metric_id);

--
-- Name: chunk_storage chunk_storage_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.chunk_storage
    ADD CONSTRAINT chunk_storage_pkey PRIMARY KEY (singleton);

--
-- Name: counter_restarts counter_restarts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.counter_restarts
    ADD CONSTRAINT counter_restarts_pkey PRIMARY KEY (device_id, metric_id, at);

--
-- Name: data_centres data_centres_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.data_centres
    ADD CONSTRAINT data_centres_pkey PRIMARY KEY (singleton);

--
-- Name: deliveries deliveries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT deliveries_pkey PRIMARY KEY (id);

--
-- Name: delivery_attempts delivery_attempts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.delivery_attempts
    ADD CONSTRAINT delivery_attempts_pkey PRIMARY KEY (delivery_id, attempt);

--
-- Name: demo_devices demo_devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.demo_devices
    ADD CONSTRAINT demo_devices_pkey PRIMARY KEY (device_id);

--
-- Name: demo demo_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.demo
    ADD CONSTRAINT demo_pkey PRIMARY KEY (singleton);

--
-- Name: demo_rules demo_rules_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.demo_rules
    ADD CONSTRAINT demo_rules_pkey PRIMARY KEY (rule_id);

--
-- Name: detection_periods detection_periods_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.detection_periods
    ADD CONSTRAINT detection_periods_pkey PRIMARY KEY (starts_at);

--
-- Name: device_clocks device_clocks_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_clocks
    ADD CONSTRAINT device_clocks_pkey PRIMARY KEY (device_id);

--
-- Name: device_config_key device_config_key_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_config_key
    ADD CONSTRAINT device_config_key_pkey PRIMARY KEY (id);

--
-- Name: device_configs device_configs_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_configs
    ADD CONSTRAINT device_configs_pkey PRIMARY KEY (device_id);

--
-- Name: device_hours device_hours_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_hours
    ADD CONSTRAINT device_hours_pkey PRIMARY KEY (device_id, "time");

--
-- Name: device_keys device_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_keys
    ADD CONSTRAINT device_keys_pkey PRIMARY KEY (device_id, key_id);

--
-- Name: device_keys device_keys_thumbprint_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_keys
    ADD CONSTRAINT device_keys_thumbprint_key UNIQUE (thumbprint);

--
-- Name: device_maintenance device_maintenance_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_maintenance
    ADD CONSTRAINT device_maintenance_pkey PRIMARY KEY (device_id, starts_at);

--
-- Name: device_positions device_positions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_positions
    ADD CONSTRAINT device_positions_pkey PRIMARY KEY (device_id, "time");

--
-- Name: devices devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.devices
    ADD CONSTRAINT devices_pkey PRIMARY KEY (id);

--
-- Name: drill_people drill_people_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.drill_people
    ADD CONSTRAINT drill_people_pkey PRIMARY KEY (drill_id, account_id);

--
-- Name: drills drills_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.drills
    ADD CONSTRAINT drills_pkey PRIMARY KEY (id);

--
-- Name: enrolment_tokens enrolment_tokens_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.enrolment_tokens
    ADD CONSTRAINT enrolment_tokens_pkey PRIMARY KEY (hash);

--
-- Name: erased_devices erased_devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.erased_devices
    ADD CONSTRAINT erased_devices_pkey PRIMARY KEY (id);

--
-- Name: firmware_images firmware_images_board_version_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.firmware_images
    ADD CONSTRAINT firmware_images_board_version_key UNIQUE (board, version);

--
-- Name: firmware_images firmware_images_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.firmware_images
    ADD CONSTRAINT firmware_images_pkey PRIMARY KEY (sha256);

--
-- Name: firmware_pieces firmware_pieces_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.firmware_pieces
    ADD CONSTRAINT firmware_pieces_pkey PRIMARY KEY (sha256, start_byte);

--
-- Name: fleet_quarters fleet_quarters_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.fleet_quarters
    ADD CONSTRAINT fleet_quarters_pkey PRIMARY KEY ("time", zones);

--
-- Name: former_positions former_positions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_positions
    ADD CONSTRAINT former_positions_pkey PRIMARY KEY (device_id, until);

--
-- Name: former_statuses former_statuses_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_statuses
    ADD CONSTRAINT former_statuses_pkey PRIMARY KEY (device_id, until);

--
-- Name: gateway_devices gateway_devices_gateway_id_sensor_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateway_devices
    ADD CONSTRAINT gateway_devices_gateway_id_sensor_key UNIQUE (gateway_id, sensor);

--
-- Name: gateway_devices gateway_devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateway_devices
    ADD CONSTRAINT gateway_devices_pkey PRIMARY KEY (device_id);

--
-- Name: gateways gateways_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateways
    ADD CONSTRAINT gateways_pkey PRIMARY KEY (id);

--
-- Name: gateways gateways_secret_hash_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateways
    ADD CONSTRAINT gateways_secret_hash_key UNIQUE (secret_hash);

--
-- Name: gateways gateways_token_hash_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateways
    ADD CONSTRAINT gateways_token_hash_key UNIQUE (token_hash);

--
-- Name: installation installation_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.installation
    ADD CONSTRAINT installation_pkey PRIMARY KEY (singleton);

--
-- Name: invitations invitations_code_hash_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.invitations
    ADD CONSTRAINT invitations_code_hash_key UNIQUE (code_hash);

--
-- Name: invitations invitations_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.invitations
    ADD CONSTRAINT invitations_pkey PRIMARY KEY (id);

--
-- Name: ip_blocks ip_blocks_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ip_blocks
    ADD CONSTRAINT ip_blocks_pkey PRIMARY KEY (network);

--
-- Name: log_epochs log_epochs_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_epochs
    ADD CONSTRAINT log_epochs_pkey PRIMARY KEY (shard, epoch);

--
-- Name: machine_tokens machine_tokens_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.machine_tokens
    ADD CONSTRAINT machine_tokens_pkey PRIMARY KEY (id);

--
-- Name: metric_descriptions metric_descriptions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.metric_descriptions
    ADD CONSTRAINT metric_descriptions_pkey PRIMARY KEY (device_id, metric);

--
-- Name: metrics metrics_device_id_name_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.metrics
    ADD CONSTRAINT metrics_device_id_name_key UNIQUE (device_id, name);

--
-- Name: metrics metrics_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.metrics
    ADD CONSTRAINT metrics_pkey PRIMARY KEY (device_id, metric_id);

--
-- Name: newest_positions newest_positions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.newest_positions
    ADD CONSTRAINT newest_positions_pkey PRIMARY KEY (device_id);

--
-- Name: outage_devices outage_devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outage_devices
    ADD CONSTRAINT outage_devices_pkey PRIMARY KEY (outage_id, device_id);

--
-- Name: outages outages_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outages
    ADD CONSTRAINT outages_pkey PRIMARY KEY (id);

--
-- Name: packed_ranges packed_ranges_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.packed_ranges
    ADD CONSTRAINT packed_ranges_pkey PRIMARY KEY (device_id, metric_id);

--
-- Name: packed_readings packed_readings_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.packed_readings
    ADD CONSTRAINT packed_readings_pkey PRIMARY KEY (device_id, last_at, metrics);

--
-- Name: places places_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.places
    ADD CONSTRAINT places_pkey PRIMARY KEY (id);

--
-- Name: premises premises_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.premises
    ADD CONSTRAINT premises_pkey PRIMARY KEY (singleton);

--
-- Name: proofs proofs_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.proofs
    ADD CONSTRAINT proofs_pkey PRIMARY KEY (link);

--
-- Name: prover prover_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.prover
    ADD CONSTRAINT prover_pkey PRIMARY KEY (id);

--
-- Name: public_page public_page_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.public_page
    ADD CONSTRAINT public_page_pkey PRIMARY KEY (singleton);

--
-- Name: push_subscriptions push_subscriptions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.push_subscriptions
    ADD CONSTRAINT push_subscriptions_pkey PRIMARY KEY (id);

--
-- Name: reading_voids reading_voids_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.reading_voids
    ADD CONSTRAINT reading_voids_pkey PRIMARY KEY (id);

--
-- Name: readings_hour readings_hour_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.readings_hour
    ADD CONSTRAINT readings_hour_pkey PRIMARY KEY (device_id, metric_id, "time");

--
-- Name: readings_minute readings_minute_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.readings_minute
    ADD CONSTRAINT readings_minute_pkey PRIMARY KEY (device_id, metric_id, "time");

--
-- Name: readings readings_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.readings
    ADD CONSTRAINT readings_pkey PRIMARY KEY (device_id, metric_id, "time");

--
-- Name: recovery_codes recovery_codes_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.recovery_codes
    ADD CONSTRAINT recovery_codes_pkey PRIMARY KEY (account_id, code_hash);

--
-- Name: refused_quarters refused_quarters_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.refused_quarters
    ADD CONSTRAINT refused_quarters_pkey PRIMARY KEY ("time", code, device_id);

--
-- Name: registry_requests registry_requests_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.registry_requests
    ADD CONSTRAINT registry_requests_pkey PRIMARY KEY (id);

--
-- Name: registry_state registry_state_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.registry_state
    ADD CONSTRAINT registry_state_pkey PRIMARY KEY (singleton);

--
-- Name: report_emails report_emails_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.report_emails
    ADD CONSTRAINT report_emails_pkey PRIMARY KEY (id);

--
-- Name: report_schedules report_schedules_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.report_schedules
    ADD CONSTRAINT report_schedules_pkey PRIMARY KEY (id);

--
-- Name: resident_push_key resident_push_key_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.resident_push_key
    ADD CONSTRAINT resident_push_key_pkey PRIMARY KEY (id);

--
-- Name: resident_push_subscribers resident_push_subscribers_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.resident_push_subscribers
    ADD CONSTRAINT resident_push_subscribers_pkey PRIMARY KEY (id);

--
-- Name: rollout_devices rollout_devices_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.rollout_devices
    ADD CONSTRAINT rollout_devices_pkey PRIMARY KEY (rollout_id, device_id);

--
-- Name: rollouts rollouts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.rollouts
    ADD CONSTRAINT rollouts_pkey PRIMARY KEY (id);

--
-- Name: route_accounts route_accounts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.route_accounts
    ADD CONSTRAINT route_accounts_pkey PRIMARY KEY (account_id);

--
-- Name: routes routes_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.routes
    ADD CONSTRAINT routes_pkey PRIMARY KEY (id);

--
-- Name: rules rules_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.rules
    ADD CONSTRAINT rules_pkey PRIMARY KEY (id, version);

--
-- Name: sample_rates sample_rates_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sample_rates
    ADD CONSTRAINT sample_rates_pkey PRIMARY KEY (device_id, metric_id);

--
-- Name: schema_migrations schema_migrations_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.schema_migrations
    ADD CONSTRAINT schema_migrations_pkey PRIMARY KEY (id);

--
-- Name: security_events security_events_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.security_events
    ADD CONSTRAINT security_events_pkey PRIMARY KEY (id);

--
-- Name: sent_labels sent_labels_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sent_labels
    ADD CONSTRAINT sent_labels_pkey PRIMARY KEY (device_id, name);

--
-- Name: sessions sessions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sessions
    ADD CONSTRAINT sessions_pkey PRIMARY KEY (id);

--
-- Name: sign_in_links sign_in_links_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sign_in_links
    ADD CONSTRAINT sign_in_links_pkey PRIMARY KEY (code_hash);

--
-- Name: station_codes station_codes_device_id_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.station_codes
    ADD CONSTRAINT station_codes_device_id_key UNIQUE (device_id);

--
-- Name: station_codes station_codes_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.station_codes
    ADD CONSTRAINT station_codes_pkey PRIMARY KEY (code);

--
-- Name: stopped_mails stopped_mails_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.stopped_mails
    ADD CONSTRAINT stopped_mails_pkey PRIMARY KEY (route_id, account_id);

--
-- Name: storage_samples storage_samples_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.storage_samples
    ADD CONSTRAINT storage_samples_pkey PRIMARY KEY ("time");

--
-- Name: street_map street_map_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.street_map
    ADD CONSTRAINT street_map_pkey PRIMARY KEY (singleton);

--
-- Name: subscribers subscribers_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.subscribers
    ADD CONSTRAINT subscribers_pkey PRIMARY KEY (id);

--
-- Name: track_record_settings track_record_settings_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.track_record_settings
    ADD CONSTRAINT track_record_settings_pkey PRIMARY KEY (singleton);

--
-- Name: voided_hours voided_hours_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.voided_hours
    ADD CONSTRAINT voided_hours_pkey PRIMARY KEY (device_id, metric_id, "time");

--
-- Name: zones zones_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.zones
    ADD CONSTRAINT zones_pkey PRIMARY KEY (id);

--
-- Name: alert_comments_alert; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alert_comments_alert ON public.alert_comments USING btree (alert_id, id);

--
-- Name: alert_transitions_decided; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alert_transitions_decided ON public.alert_transitions USING btree (decided_at);

--
-- Name: alert_transitions_devices; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alert_transitions_devices ON public.alert_transitions USING gin (((evidence -> 'readings'::text)) jsonb_path_ops);

--
-- Name: alerts_about; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_about ON public.alerts USING btree (subject);

--
-- Name: alerts_active; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_active ON public.alerts USING btree (raised_at DESC) WHERE (state = 'active'::text);

--
-- Name: alerts_ended; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_ended ON public.alerts USING btree (ended_at);

--
-- Name: alerts_evidence_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_evidence_due ON public.alerts USING btree (raised_at) WHERE (evidence = ANY (ARRAY['due'::text, 'begun'::text]));

--
-- Name: alerts_excursion_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_excursion_due ON public.alerts USING btree (excursion_due_at) WHERE (excursion_due_at IS NOT NULL);

--
-- Name: alerts_incident; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_incident ON public.alerts USING btree (incident_id) WHERE (follows IS NOT NULL);

--
-- Name: alerts_raised; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_raised ON public.alerts USING btree (raised_at);

--
-- Name: alerts_recurrence; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_recurrence ON public.alerts USING btree (recurrence_id, crossing) WHERE (recurrence_id IS NOT NULL);

--
-- Name: alerts_subject; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_subject ON public.alerts USING btree (rule_id, subject, raised_at DESC);

--
-- Name: alerts_unsettled; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX alerts_unsettled ON public.alerts USING btree (settles_at) WHERE (settles_at IS NOT NULL);

--
-- Name: api_blocks_address; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_blocks_address ON public.api_blocks USING btree (address, created_at);

--
-- Name: api_blocks_open; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_blocks_open ON public.api_blocks USING btree (created_at) WHERE (ended_at IS NULL);

--
-- Name: api_keys_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_keys_device ON public.api_keys USING btree (device_id);

--
-- Name: api_keys_registry_version; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_keys_registry_version ON public.api_keys USING btree (registry_version);

--
-- Name: api_requests_address; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_address ON ONLY public.api_requests USING btree (address, "time", id);

--
-- Name: api_requests_country; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_country ON ONLY public.api_requests USING btree (country, "time", id) WHERE (country IS NOT NULL);

--
-- Name: api_requests_refused; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_refused ON ONLY public.api_requests USING btree ("time", id) WHERE refused;

--
-- Name: api_requests_refused_route; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_refused_route ON ONLY public.api_requests USING btree (route, "time", id) WHERE refused;

--
-- Name: api_requests_route; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_route ON ONLY public.api_requests USING btree (route, "time", id);

--
-- Name: api_requests_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_time ON ONLY public.api_requests USING btree ("time", id);

--
-- Name: api_requests_tried; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_tried ON ONLY public.api_requests USING btree ("time", id) WHERE (tried IS NOT NULL);

--
-- Name: api_requests_who; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX api_requests_who ON ONLY public.api_requests USING btree (who, "time", id) WHERE (who IS NOT NULL);

--
-- Name: archive_blocks_device_id_first_at_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_blocks_device_id_first_at_idx ON public.archive_blocks USING btree (device_id, first_at);

--
-- Name: archive_blocks_device_id_last_at_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_blocks_device_id_last_at_idx ON public.archive_blocks USING btree (device_id, last_at);

--
-- Name: audit_entries_actor; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX audit_entries_actor ON ONLY public.audit_entries USING btree (actor, seq DESC);

--
-- Name: audit_entries_subject; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX audit_entries_subject ON ONLY public.audit_entries USING btree (subject, seq DESC);

--
-- Name: calibrations_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX calibrations_device ON public.calibrations USING btree (device_id);

--
-- Name: deliveries_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_account ON public.deliveries USING btree (recipient, created_at) WHERE (purpose = 'account'::text);

--
-- Name: deliveries_alert; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_alert ON public.deliveries USING btree (alert_id) WHERE (alert_id IS NOT NULL);

--
-- Name: deliveries_cause; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_cause ON public.deliveries USING btree (((about ->> 'cause'::text))) WHERE ((about ->> 'cause'::text) IS NOT NULL);

--
-- Name: deliveries_created; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_created ON public.deliveries USING btree (created_at, id);

--
-- Name: deliveries_drill; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_drill ON public.deliveries USING btree (((about ->> 'drill'::text))) WHERE (purpose = 'drill'::text);

--
-- Name: deliveries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_due ON public.deliveries USING btree (due_at) WHERE ((state = 'waiting'::text) AND (queued_at IS NULL));

--
-- Name: deliveries_instead; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_instead ON public.deliveries USING btree (instead_of) WHERE (instead_of IS NOT NULL);

--
-- Name: deliveries_last_result; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_last_result ON public.deliveries USING btree (recipient, channel_id, done_at DESC) WHERE ((state = ANY (ARRAY['delivered'::text, 'failed'::text])) AND (recipient ~~ 'account:%'::text));

--
-- Name: deliveries_message; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_message ON public.deliveries USING btree (told_as) WHERE (told_as IS NOT NULL);

--
-- Name: deliveries_queued; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_queued ON public.deliveries USING btree (queued_at) WHERE ((state = 'waiting'::text) AND (queued_at IS NOT NULL));

--
-- Name: deliveries_route; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_route ON public.deliveries USING btree (route_id, created_at) WHERE (route_id IS NOT NULL);

--
-- Name: deliveries_waiting; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX deliveries_waiting ON public.deliveries USING btree (channel_id) WHERE (state = 'waiting'::text);

--
-- Name: delivery_attempts_channel; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX delivery_attempts_channel ON public.delivery_attempts USING btree (channel_id, at DESC);

--
-- Name: devices_place; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX devices_place ON public.devices USING gist ((("position")::public.geometry));

--
-- Name: devices_position; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX devices_position ON public.devices USING gist ("position");

--
-- Name: devices_registry_version; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX devices_registry_version ON public.devices USING btree (registry_version);

--
-- Name: devices_site; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX devices_site ON public.devices USING btree (site) WHERE (site IS NOT NULL);

--
-- Name: drills_starts; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX drills_starts ON public.drills USING btree (starts_at DESC, id DESC);

--
-- Name: enrolment_tokens_registry_version; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX enrolment_tokens_registry_version ON public.enrolment_tokens USING btree (registry_version);

--
-- Name: erased_devices_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX erased_devices_device ON public.erased_devices USING btree (device_id);

--
-- Name: erased_devices_unfinished; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX erased_devices_unfinished ON public.erased_devices USING btree (device_id) WHERE (finished_at IS NULL);

--
-- Name: ip_blocks_registry_version; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ip_blocks_registry_version ON public.ip_blocks USING btree (registry_version);

--
-- Name: outage_devices_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outage_devices_device ON public.outage_devices USING btree (device_id, silent_since);

--
-- Name: outages_period; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outages_period ON public.outages USING btree (began_at, id);

--
-- Name: push_subscriptions_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX push_subscriptions_account ON public.push_subscriptions USING btree (account_id);

--
-- Name: reading_voids_series; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX reading_voids_series ON public.reading_voids USING btree (device_id, metric_id);

--
-- Name: refused_quarters_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX refused_quarters_device ON public.refused_quarters USING btree (device_id, "time") WHERE (device_id <> ''::text);

--
-- Name: rollout_devices_attempt; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX rollout_devices_attempt ON public.rollout_devices USING btree (device_id) WHERE (attempt IS NOT NULL);

--
-- Name: rollout_devices_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX rollout_devices_device ON public.rollout_devices USING btree (device_id);

--
-- Name: rules_registry_version; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX rules_registry_version ON public.rules USING btree (registry_version);

--
-- Name: security_events_address; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX security_events_address ON public.security_events USING btree (address, at DESC) WHERE (address IS NOT NULL);

--
-- Name: security_events_at; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX security_events_at ON public.security_events USING btree (at DESC);

--
-- Name: security_events_device; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX security_events_device ON public.security_events USING btree (device_id, at DESC) WHERE (device_id IS NOT NULL);

--
-- Name: sessions_by_end; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX sessions_by_end ON public.sessions USING btree (expires_at);

--
-- Name: sessions_of_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX sessions_of_account ON public.sessions USING btree (account_id);

--
-- Name: subscribers_email; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX subscribers_email ON public.subscribers USING btree (email_hash);

--
-- Name: subscribers_position; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX subscribers_position ON public.subscribers USING gist ("position") WHERE (confirmed_at IS NOT NULL);

--
-- Name: track_record_alert; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX track_record_alert ON public.track_record USING btree (alert_id);

--
-- Name: track_record_at; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX track_record_at ON public.track_record USING btree (at);

--
-- Name: zones_area; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX zones_area ON public.zones USING gist (area);

--
-- Name: zones_drawn_area; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX zones_drawn_area ON public.zones USING gist (area) WHERE (NOT is_site);

--
-- Name: zones_site_name; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX zones_site_name ON public.zones USING btree (name) WHERE is_site;

--
-- Name: devices add_station_code; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER add_station_code AFTER INSERT ON public.devices FOR EACH ROW EXECUTE FUNCTION public.add_station_code();

--
-- Name: rules inherit_extensions; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER inherit_extensions BEFORE INSERT ON public.rules FOR EACH ROW WHEN ((new.extensions IS NULL)) EXECUTE FUNCTION public.inherit_rule_extensions();

--
-- Name: devices keep_gateway_owner; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER keep_gateway_owner BEFORE UPDATE OF owner ON public.devices FOR EACH ROW WHEN ((new.owner IS DISTINCT FROM old.owner)) EXECUTE FUNCTION public.keep_gateway_owner();

--
-- Name: devices record_former_position; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER record_former_position AFTER UPDATE OF "position" ON public.devices FOR EACH ROW WHEN (((old.class = 'fixed'::text) AND (old."position" IS NOT NULL))) EXECUTE FUNCTION public.record_former_position();

--
-- Name: devices record_former_status; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER record_former_status AFTER UPDATE OF status ON public.devices FOR EACH ROW WHEN (((old.status = 'Actual'::text) <> (new.status = 'Actual'::text))) EXECUTE FUNCTION public.record_former_status();

--
-- Name: account_countries account_countries_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account_countries
    ADD CONSTRAINT account_countries_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: account_identities account_identities_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account_identities
    ADD CONSTRAINT account_identities_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: alert_comments alert_comments_alert_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_comments
    ADD CONSTRAINT alert_comments_alert_id_fkey FOREIGN KEY (alert_id) REFERENCES public.alerts(id);

--
-- Name: alert_transitions alert_transitions_alert_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_transitions
    ADD CONSTRAINT alert_transitions_alert_id_fkey FOREIGN KEY (alert_id) REFERENCES public.alerts(id);

--
-- Name: alert_witnesses alert_witnesses_alert_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alert_witnesses
    ADD CONSTRAINT alert_witnesses_alert_id_fkey FOREIGN KEY (alert_id) REFERENCES public.alerts(id);

--
-- Name: api_keys api_keys_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.api_keys
    ADD CONSTRAINT api_keys_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id);

--
-- Name: calibrations calibrations_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.calibrations
    ADD CONSTRAINT calibrations_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: channels channels_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.channels
    ADD CONSTRAINT channels_owner_fkey FOREIGN KEY (owner) REFERENCES public.accounts(handle);

--
-- Name: counter_restarts counter_restarts_device_id_metric_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.counter_restarts
    ADD CONSTRAINT counter_restarts_device_id_metric_id_fkey FOREIGN KEY (device_id, metric_id) REFERENCES public.metrics(device_id, metric_id) ON DELETE CASCADE;

--
-- Name: deliveries deliveries_channel_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT deliveries_channel_id_fkey FOREIGN KEY (channel_id) REFERENCES public.channels(id) ON DELETE CASCADE;

--
-- Name: delivery_attempts delivery_attempts_delivery_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.delivery_attempts
    ADD CONSTRAINT delivery_attempts_delivery_id_fkey FOREIGN KEY (delivery_id) REFERENCES public.deliveries(id) ON DELETE CASCADE;

--
-- Name: demo_devices demo_devices_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.demo_devices
    ADD CONSTRAINT demo_devices_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: device_configs device_configs_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_configs
    ADD CONSTRAINT device_configs_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: device_keys device_keys_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_keys
    ADD CONSTRAINT device_keys_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id);

--
-- Name: device_maintenance device_maintenance_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.device_maintenance
    ADD CONSTRAINT device_maintenance_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: drill_people drill_people_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.drill_people
    ADD CONSTRAINT drill_people_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: drill_people drill_people_drill_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.drill_people
    ADD CONSTRAINT drill_people_drill_id_fkey FOREIGN KEY (drill_id) REFERENCES public.drills(id) ON DELETE CASCADE;

--
-- Name: enrolment_tokens enrolment_tokens_used_by_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.enrolment_tokens
    ADD CONSTRAINT enrolment_tokens_used_by_fkey FOREIGN KEY (used_by) REFERENCES public.devices(id);

--
-- Name: firmware_pieces firmware_pieces_sha256_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.firmware_pieces
    ADD CONSTRAINT firmware_pieces_sha256_fkey FOREIGN KEY (sha256) REFERENCES public.firmware_images(sha256) ON DELETE CASCADE;

--
-- Name: former_positions former_positions_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_positions
    ADD CONSTRAINT former_positions_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: former_statuses former_statuses_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_statuses
    ADD CONSTRAINT former_statuses_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: gateway_devices gateway_devices_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateway_devices
    ADD CONSTRAINT gateway_devices_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: gateway_devices gateway_devices_gateway_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.gateway_devices
    ADD CONSTRAINT gateway_devices_gateway_id_fkey FOREIGN KEY (gateway_id) REFERENCES public.gateways(id);

--
-- Name: machine_tokens machine_tokens_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.machine_tokens
    ADD CONSTRAINT machine_tokens_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: metric_descriptions metric_descriptions_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.metric_descriptions
    ADD CONSTRAINT metric_descriptions_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: outage_devices outage_devices_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outage_devices
    ADD CONSTRAINT outage_devices_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: outage_devices outage_devices_outage_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outage_devices
    ADD CONSTRAINT outage_devices_outage_id_fkey FOREIGN KEY (outage_id) REFERENCES public.outages(id) ON DELETE CASCADE;

--
-- Name: push_subscriptions push_subscriptions_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.push_subscriptions
    ADD CONSTRAINT push_subscriptions_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: reading_voids reading_voids_device_id_metric_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.reading_voids
    ADD CONSTRAINT reading_voids_device_id_metric_id_fkey FOREIGN KEY (device_id, metric_id) REFERENCES public.metrics(device_id, metric_id) ON DELETE CASCADE;

--
-- Name: recovery_codes recovery_codes_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.recovery_codes
    ADD CONSTRAINT recovery_codes_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: report_emails report_emails_schedule_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.report_emails
    ADD CONSTRAINT report_emails_schedule_id_fkey FOREIGN KEY (schedule_id) REFERENCES public.report_schedules(id) ON DELETE CASCADE;

--
-- Name: report_schedules report_schedules_channel_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.report_schedules
    ADD CONSTRAINT report_schedules_channel_id_fkey FOREIGN KEY (channel_id) REFERENCES public.channels(id) ON DELETE SET NULL;

--
-- Name: rollout_devices rollout_devices_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.rollout_devices
    ADD CONSTRAINT rollout_devices_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: rollout_devices rollout_devices_rollout_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.rollout_devices
    ADD CONSTRAINT rollout_devices_rollout_id_fkey FOREIGN KEY (rollout_id) REFERENCES public.rollouts(id) ON DELETE CASCADE;

--
-- Name: route_accounts route_accounts_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.route_accounts
    ADD CONSTRAINT route_accounts_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: routes routes_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.routes
    ADD CONSTRAINT routes_owner_fkey FOREIGN KEY (owner) REFERENCES public.accounts(handle);

--
-- Name: sample_rates sample_rates_device_id_metric_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sample_rates
    ADD CONSTRAINT sample_rates_device_id_metric_id_fkey FOREIGN KEY (device_id, metric_id) REFERENCES public.metrics(device_id, metric_id) ON DELETE CASCADE;

--
-- Name: sent_labels sent_labels_device_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sent_labels
    ADD CONSTRAINT sent_labels_device_id_fkey FOREIGN KEY (device_id) REFERENCES public.devices(id) ON DELETE CASCADE;

--
-- Name: sessions sessions_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sessions
    ADD CONSTRAINT sessions_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: sign_in_links sign_in_links_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.sign_in_links
    ADD CONSTRAINT sign_in_links_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: stopped_mails stopped_mails_account_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.stopped_mails
    ADD CONSTRAINT stopped_mails_account_id_fkey FOREIGN KEY (account_id) REFERENCES public.accounts(id) ON DELETE CASCADE;

--
-- Name: stopped_mails stopped_mails_route_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.stopped_mails
    ADD CONSTRAINT stopped_mails_route_id_fkey FOREIGN KEY (route_id) REFERENCES public.routes(id) ON DELETE CASCADE;

--
-- Name: voided_hours voided_hours_device_id_metric_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.voided_hours
    ADD CONSTRAINT voided_hours_device_id_metric_id_fkey FOREIGN KEY (device_id, metric_id) REFERENCES public.metrics(device_id, metric_id) ON DELETE CASCADE;

--
-- PostgreSQL database dump complete
--
