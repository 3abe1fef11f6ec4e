-- Up Migration

-- The messages about an outage or a recurrence, and the deliveries that left as one message.
CREATE INDEX deliveries_cause ON deliveries ((about ->> 'cause')) WHERE about ->> 'cause' IS NOT NULL;
CREATE INDEX deliveries_message ON deliveries (told_as) WHERE told_as IS NOT NULL;

-- Down Migration

DROP INDEX deliveries_cause, deliveries_message;
