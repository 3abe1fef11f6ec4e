#!/bin/sh
# Runs once, on a new database. Telltale owns it but is not a superuser; dashboards can read only what migrations grant.
set -eu
export SECRETS="${SECRETS:-/secrets/postgres}"
psql -v ON_ERROR_STOP=1 --no-psqlrc --quiet --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" <<'SQL'
\set owner_password `cat "$SECRETS/owner-password"`
\set reader_password `cat "$SECRETS/reader-password"`
CREATE EXTENSION IF NOT EXISTS postgis;
CREATE ROLE telltale LOGIN PASSWORD :'owner_password';
CREATE ROLE telltale_reader LOGIN PASSWORD :'reader_password';
-- Cancel expensive dashboard queries, so that they cannot stall storage.
ALTER ROLE telltale_reader SET statement_timeout = '15s';
ALTER ROLE telltale_reader SET idle_in_transaction_session_timeout = '30s';
ALTER DATABASE :"DBNAME" OWNER TO telltale;
SQL
