-- Up Migration

-- What the worker has learned of how often devices and series report. See core/telemetry/stale.ts.
ALTER TABLE devices ADD COLUMN stale_after_s double precision;
ALTER TABLE metrics ADD COLUMN stale_after_s double precision, ADD COLUMN sends_changes boolean;

-- Down Migration

ALTER TABLE metrics DROP COLUMN stale_after_s, DROP COLUMN sends_changes;
ALTER TABLE devices DROP COLUMN stale_after_s;
