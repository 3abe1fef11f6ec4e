-- Up Migration

-- Database size over the last day, from which doctor estimates growth.
CREATE TABLE storage_samples (
  time timestamptz PRIMARY KEY,
  bytes bigint NOT NULL,
  -- The demo had not reached its cap yet, so growth up to this sample is temporary.
  demo_filling boolean NOT NULL
);

-- Down Migration

DROP TABLE storage_samples;
