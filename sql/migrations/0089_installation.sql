-- Up Migration

-- The answer to the question of the first start. No row means that nobody has answered.
CREATE TABLE installation (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  monitors text NOT NULL
);

-- Whether the demo has added its sites. It does so once, so that a deleted site stays away.
ALTER TABLE demo ADD COLUMN has_sites boolean NOT NULL DEFAULT false;

-- Down Migration

ALTER TABLE demo DROP COLUMN has_sites;
DROP TABLE installation;
