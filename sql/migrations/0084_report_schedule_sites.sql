-- Up Migration

-- Ids of the sites whose devices a report covers.
ALTER TABLE report_schedules ADD COLUMN sites text[] NOT NULL DEFAULT '{}';

-- Down Migration

ALTER TABLE report_schedules DROP COLUMN sites;
