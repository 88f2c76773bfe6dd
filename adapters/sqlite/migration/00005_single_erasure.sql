-- Lets a procedure version return to an earlier text. It also stops release 0.7.0 from writing, because that release
-- would finish the erasure of one note by erasing all earlier notes.
-- Readers do not need this migration.

-- SQLite cannot drop the constraint UNIQUE (rules_hash, texts_hash), so the table is rebuilt. It is copied and not
-- renamed, because a renaming would also rewrite the views of a program that shares the file.
CREATE TABLE motcua_old_definition AS SELECT number, procedure, version, rules_hash, texts_hash, source FROM definition;
DROP TABLE definition;

CREATE TABLE definition (
    number     INTEGER PRIMARY KEY,
    procedure  TEXT NOT NULL,
    version    TEXT NOT NULL,
    rules_hash BLOB NOT NULL,
    texts_hash BLOB NOT NULL,
    source     BLOB NOT NULL,
    UNIQUE (rules_hash, number)
) STRICT;

INSERT INTO definition SELECT number, procedure, version, rules_hash, texts_hash, source FROM motcua_old_definition;
DROP TABLE motcua_old_definition;

CREATE TRIGGER guard_definition BEFORE INSERT ON definition BEGIN SELECT requires_motcua_0_6(); END;
