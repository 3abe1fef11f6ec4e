-- Up Migration

-- The unit that somebody has chosen for people to read the metric in.
ALTER TABLE metrics ADD COLUMN display_unit text;

-- By name instead of in `metrics`, because a sensor is described when it is adopted, before its first reading creates that row.
CREATE TABLE metric_descriptions (
  device_id text NOT NULL REFERENCES devices ON DELETE CASCADE,
  metric text NOT NULL,
  unit text NOT NULL,
  -- False if the sensor states no unit, and this one is the familiar unit of its first reading other than zero.
  is_stated boolean NOT NULL,
  PRIMARY KEY (device_id, metric)
);

-- Down Migration

DROP TABLE metric_descriptions;
ALTER TABLE metrics DROP COLUMN display_unit;
