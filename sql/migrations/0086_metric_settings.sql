-- Up Migration

-- How people see a metric. `merged_into` is the metric_id of another metric of the device, whose charts also show this one's
-- readings from before `merged_at`.
ALTER TABLE metrics
  ADD COLUMN label text,
  ADD COLUMN hidden boolean NOT NULL DEFAULT false,
  ADD COLUMN merged_into smallint,
  ADD COLUMN merged_at timestamptz,
  ADD CONSTRAINT metrics_merge_check CHECK ((merged_into IS NULL) = (merged_at IS NULL) AND merged_into <> metric_id);

-- Down Migration

ALTER TABLE metrics DROP CONSTRAINT metrics_merge_check,
  DROP COLUMN label, DROP COLUMN hidden, DROP COLUMN merged_into, DROP COLUMN merged_at;
