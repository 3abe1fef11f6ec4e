-- Up Migration

-- The answer to the question of the first start. No row means that nobody has answered.
CREATE TABLE installation (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  monitors text NOT NULL
);

-- Down Migration

DROP TABLE installation;
