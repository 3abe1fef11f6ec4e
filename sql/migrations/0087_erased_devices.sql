-- Up Migration

-- Both the queue of erasures and their record. An id can be erased more than once.
CREATE TABLE erased_devices (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  device_id text NOT NULL,
  name text,
  site text,
  -- The device's zones when it was erased and all its sites, which decide who sees the record.
  zones text[] NOT NULL,
  in_service_from timestamptz NOT NULL,
  in_service_to timestamptz NOT NULL,
  alerts integer NOT NULL,
  -- Its signing keys, which can never be registered again.
  thumbprints text[] NOT NULL,
  reason text NOT NULL,
  erased_by text NOT NULL,
  erased_at timestamptz NOT NULL DEFAULT now(),
  -- Null until the data is deleted and the id is free.
  finished_at timestamptz
);
CREATE INDEX erased_devices_device ON erased_devices (device_id);
CREATE UNIQUE INDEX erased_devices_unfinished ON erased_devices (device_id) WHERE finished_at IS NULL;

-- Down Migration

DROP TABLE erased_devices;
