-- The row of a framework that has ended keeps a stalled activation from writing its state anew. It stays for an hour, as long as Orleans
-- remembers a dead silo at least; then a later end deletes it, so that the table does not grow with each framework that ever was.

CREATE INDEX OrleansStorageCleared ON OrleansStorage (ModifiedOn) WHERE PayloadBinary IS NULL;

CREATE FUNCTION forget_cleared_states() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    -- A few at a time, and none that another end is deleting: the framework that ends waits for this.
    DELETE FROM OrleansStorage WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM OrleansStorage WHERE PayloadBinary IS NULL AND ModifiedOn < now() - interval '1 hour' LIMIT 100 FOR UPDATE SKIP LOCKED));
    RETURN NULL;
END
$$;

CREATE TRIGGER forget_cleared_states AFTER UPDATE ON OrleansStorage FOR EACH ROW WHEN (NEW.PayloadBinary IS NULL) EXECUTE FUNCTION forget_cleared_states();
