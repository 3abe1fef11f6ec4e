-- The console's optional street map. Without a row, the console uses its offline map.
CREATE TABLE street_map (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  definition jsonb NOT NULL
);
