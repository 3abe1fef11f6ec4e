-- Up Migration

-- Private servers that a global admin has allowed channels to reach.
CREATE TABLE allowed_addresses (
  address inet NOT NULL,
  port integer NOT NULL CHECK (port BETWEEN 1 AND 65535),
  PRIMARY KEY (address, port)
);

-- An operator's own phone is a channel and a route whose zones follow the account.
ALTER TABLE channels
  ADD COLUMN owner text REFERENCES accounts (handle),
  -- Disabled because its owner lost access, and to be enabled when that returns.
  ADD COLUMN suspended boolean NOT NULL DEFAULT false;
ALTER TABLE routes ADD COLUMN owner text REFERENCES accounts (handle);

-- Down Migration

ALTER TABLE routes DROP COLUMN owner;
ALTER TABLE channels DROP COLUMN suspended, DROP COLUMN owner;
DROP TABLE allowed_addresses;
