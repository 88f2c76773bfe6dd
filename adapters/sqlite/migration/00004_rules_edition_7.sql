-- Stops release 0.6.0 from writing, even if it is running, because it would decide commands by rules edition 6. That
-- release checks the version in each transaction, so recording this migration is enough.
-- Readers do not need this migration.

-- Older releases used these items to infer links between cases. Nothing reads or expires them any more.
DELETE FROM item WHERE kind IN ('pointer', 'pointer-key', 'voided');
