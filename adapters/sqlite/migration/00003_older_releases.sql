-- Keeps releases 0.4.0 and 0.5.0 from writing. Later releases check the version in each transaction, so a later
-- migration needs nothing of this kind.
-- Readers do not need this migration.

-- Those releases look for their version in goose's table, which now belongs to the program that shares the file.
-- Another schema edition makes them refuse the file before they look.
PRAGMA user_version = 17;

-- A server that is already running lacks the function that these triggers call, so its statements fail. Every entry and
-- register record sets district.last_at. The tables of cases have no trigger, so that an operator can repair them with
-- sqlite3. An old server can thus still finish an erasure that it has recorded, and tighten a sweep bound.
CREATE TRIGGER guard_district BEFORE UPDATE OF last_at, lease_until, secret ON district
BEGIN SELECT requires_motcua_0_6(); END;

CREATE TRIGGER guard_new_reader BEFORE INSERT ON reader BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_reader BEFORE UPDATE ON reader BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_summary BEFORE INSERT ON summary BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_new_item BEFORE INSERT ON item BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_item BEFORE DELETE ON item BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_definition BEFORE INSERT ON definition BEGIN SELECT requires_motcua_0_6(); END;
CREATE TRIGGER guard_clock BEFORE UPDATE ON clock BEGIN SELECT requires_motcua_0_6(); END;
