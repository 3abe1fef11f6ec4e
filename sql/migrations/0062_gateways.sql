-- Up Migration

-- Processes that sign for off-the-shelf sensors. Their live status is in Redis.
CREATE TABLE gateways (
  id text PRIMARY KEY CHECK (id ~ '^[a-z0-9][a-z0-9-]{0,63}$'),
  -- SHA-256 of the one-time token, and of the secret that the gateway exchanged it for.
  token_hash bytea NOT NULL UNIQUE,
  token_expires_at timestamptz NOT NULL,
  secret_hash bytea UNIQUE,
  trusted boolean NOT NULL DEFAULT false,
  created_at timestamptz NOT NULL DEFAULT now(),
  enrolled_at timestamptz,
  revoked_at timestamptz
);

-- Sensors adopted through a gateway. A row outlives the gateway's revocation, so that a replacement can resume it.
CREATE TABLE gateway_devices (
  device_id text PRIMARY KEY REFERENCES devices (id) ON DELETE CASCADE,
  gateway_id text NOT NULL REFERENCES gateways (id),
  sensor text NOT NULL,
  model text,
  fields jsonb,
  -- The signing key that the gateway registered last.
  key_id text,
  -- The device's owner while the gateway was trusted; restored when it is trusted again.
  saved_owner text,
  UNIQUE (gateway_id, sensor)
);

-- A quorum counts one vote per owner, so all devices of an untrusted gateway have the same one. The database enforces
-- this, because older releases edit and project `devices.owner` without knowing about gateways.
CREATE FUNCTION keep_gateway_owner() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.owner := coalesce(
    (SELECT 'gateway:' || g.id FROM public.gateway_devices a JOIN public.gateways g ON g.id = a.gateway_id
     WHERE a.device_id = NEW.id AND NOT g.trusted),
    NEW.owner);
  RETURN NEW;
END $$;

CREATE TRIGGER keep_gateway_owner BEFORE UPDATE OF owner ON devices
  FOR EACH ROW WHEN (NEW.owner IS DISTINCT FROM OLD.owner) EXECUTE FUNCTION keep_gateway_owner();

-- Down Migration

DROP TRIGGER keep_gateway_owner ON devices;
DROP FUNCTION keep_gateway_owner();
DROP TABLE gateway_devices;
DROP TABLE gateways;
