-- Up Migration

-- The incident's first alert, the previous alert, and why this one ended. Null where an earlier release stored the alert.
-- There are no foreign keys, because retention deletes an incident's alerts one by one.
ALTER TABLE alerts ADD COLUMN incident_id uuid, ADD COLUMN follows uuid, ADD COLUMN end_reason text;

-- Few alerts follow another, and an incident's first alert is found by its id.
CREATE INDEX alerts_incident ON alerts (incident_id) WHERE follows IS NOT NULL;

-- Down Migration

DROP INDEX alerts_incident;
ALTER TABLE alerts DROP COLUMN incident_id, DROP COLUMN follows, DROP COLUMN end_reason;
