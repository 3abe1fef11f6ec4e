-- Up Migration

-- Sensors that the gateway hears, but that nobody wants to adopt, such as a neighbour's. The most recently ignored is last.
ALTER TABLE gateways ADD COLUMN ignored_sensors text[] NOT NULL DEFAULT '{}';

-- Down Migration

ALTER TABLE gateways DROP COLUMN ignored_sensors;
