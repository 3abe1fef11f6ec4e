-- Up Migration

-- The lowest expected intensity (MMI) of an earthquake that is notified. Null: from III.
ALTER TABLE routes ADD COLUMN min_intensity double precision CHECK (min_intensity BETWEEN 3 AND 10);
ALTER TABLE subscribers ADD COLUMN min_intensity double precision CHECK (min_intensity BETWEEN 3 AND 10);

-- Down Migration

ALTER TABLE subscribers DROP COLUMN min_intensity;
ALTER TABLE routes DROP COLUMN min_intensity;
