-- Up Migration

-- {"tags": [...], "rules": [...]} of a route that selects device tags. Release 0.2.0 would ignore the tags and notify the
-- route's recipients of every device, so `definition` then has a placeholder in `rules` that matches no alert.
ALTER TABLE routes ADD COLUMN tag_filter jsonb;
ALTER TABLE routes ADD COLUMN acknowledge_by_link boolean NOT NULL DEFAULT false;

-- Down Migration

ALTER TABLE routes DROP COLUMN acknowledge_by_link;
ALTER TABLE routes DROP COLUMN tag_filter;
