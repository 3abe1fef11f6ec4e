-- Up Migration

-- What a sensor calls a value whose metric name cannot spell that. By name instead of in `metrics`, because a sensor is
-- adopted before its first reading creates that row.
CREATE TABLE sent_labels (
  device_id text NOT NULL REFERENCES devices ON DELETE CASCADE,
  name text NOT NULL,
  -- The gateway's latest text, unchanged. It is a JSON string, because text cannot hold a lone surrogate.
  reported_json text NOT NULL,
  -- The first text that had a visible character, made safe to show.
  shown text,
  PRIMARY KEY (device_id, name)
);

-- Down Migration

DROP TABLE sent_labels;
