-- Up Migration

-- A copy of what the notifier keeps in Redis. `subject` is the gateway or site, and `acknowledgements` is a list.
CREATE TABLE outages (
  id uuid PRIMARY KEY,
  cause text NOT NULL,
  subject text,
  subject_name text,
  began_at timestamptz NOT NULL,
  recovered_at timestamptz,
  ended_at timestamptz,
  acknowledgements jsonb NOT NULL DEFAULT '[]'
);
CREATE INDEX outages_period ON outages (began_at, id);

CREATE TABLE outage_devices (
  outage_id uuid NOT NULL REFERENCES outages ON DELETE CASCADE,
  device_id text NOT NULL REFERENCES devices ON DELETE CASCADE,
  zones text[] NOT NULL DEFAULT '{}',
  silent_since timestamptz NOT NULL,
  back_at timestamptz,
  release_at timestamptz,
  is_unwatched boolean NOT NULL DEFAULT false,
  PRIMARY KEY (outage_id, device_id)
);
CREATE INDEX outage_devices_device ON outage_devices (device_id, silent_since);

-- Down Migration

DROP TABLE outage_devices, outages;
