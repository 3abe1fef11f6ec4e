-- Up Migration

-- Places named by operators. Earthquake alerts mention them before any town of the gazetteer.
CREATE TABLE places (
  id text PRIMARY KEY CHECK (id ~ '^[a-z0-9][a-z0-9-]{0,63}$'),
  name text NOT NULL,
  position geography(Point, 4326) NOT NULL,
  -- Creation order. The first place is the default of the public subscription form.
  rank integer GENERATED ALWAYS AS IDENTITY,
  registry_version bigint NOT NULL
);

-- Down Migration

DROP TABLE places;
