-- Up Migration

-- A site is a zone whose devices are those with its name as their site. It has no area, because a mobile device could enter one.
ALTER TABLE zones ADD COLUMN is_site boolean NOT NULL DEFAULT false,
  ADD CONSTRAINT zones_site_has_no_area CHECK (NOT is_site OR ST_IsEmpty(area));
CREATE UNIQUE INDEX zones_site_name ON zones (name) WHERE is_site;
-- Empty areas slow down every search in zones_area, which release 0.6.0 still needs.
CREATE INDEX zones_drawn_area ON zones USING gist (area) WHERE NOT is_site;
CREATE INDEX devices_site ON devices (site) WHERE site IS NOT NULL;

-- Down Migration

DROP INDEX devices_site, zones_drawn_area, zones_site_name;
ALTER TABLE zones DROP CONSTRAINT zones_site_has_no_area, DROP COLUMN is_site;
