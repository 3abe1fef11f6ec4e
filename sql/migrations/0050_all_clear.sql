-- Up Migration

-- Whether people are told when an alert ends. Existing routes keep their behaviour.
ALTER TABLE routes ADD COLUMN all_clear boolean NOT NULL DEFAULT false;

-- Down Migration

ALTER TABLE routes DROP COLUMN all_clear;
