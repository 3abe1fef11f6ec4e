-- Up Migration

-- Alerts whose entries in the track record are from release 0.5.0. The next update checks them, and empties the table.
CREATE TABLE doubted_alerts (alert_id uuid NOT NULL);
INSERT INTO doubted_alerts SELECT alert_id FROM track_record WHERE alert_id IS NOT NULL AND NOT entry ? 'shaking_checked';

-- Down Migration

UPDATE track_record SET entry = entry || '{"shaking_checked": true}'
WHERE alert_id IS NOT NULL AND NOT entry ? 'shaking_checked' AND alert_id NOT IN (TABLE doubted_alerts);
DROP TABLE doubted_alerts;
