-- Up Migration

-- Fingerprints of the texts by which a sensor names itself and its metrics. They outlast a gateway's data.
ALTER TABLE gateway_devices ADD COLUMN origin text, ADD COLUMN metric_origins jsonb;

-- Down Migration

ALTER TABLE gateway_devices DROP COLUMN origin, DROP COLUMN metric_origins;
