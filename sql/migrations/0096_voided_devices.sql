-- Up Migration

-- Release 0.7.0 projects devices to Redis without their voids. A new version makes a worker project them again.
UPDATE registry_state SET version = version + 1 WHERE EXISTS (SELECT FROM reading_voids);
UPDATE devices SET registry_version = (SELECT version FROM registry_state) WHERE id IN (SELECT device_id FROM reading_voids);

-- Down Migration

-- Registry versions only rise, so there is nothing to undo.
