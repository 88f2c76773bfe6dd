-- Districts with their registers, cases with their journals, and tables that belong to no district.
-- Instants are microseconds since 1970, UTC. Every key begins with district_id. The application id
-- spells "mtcu" and marks the file as ours. The user version is the schema edition.

-- +goose Up
PRAGMA application_id = 0x6d746375;
PRAGMA user_version = 16;

-- Each migration states the oldest program that it allows, by the number of migrations that the
-- program knows.
CREATE TABLE compatibility (
    version INTEGER PRIMARY KEY,
    oldest  INTEGER NOT NULL
) STRICT;

INSERT INTO compatibility (version, oldest) VALUES (1, 1);

CREATE TABLE district (
    district_id   INTEGER PRIMARY KEY, -- derived from the name
    name          TEXT    NOT NULL UNIQUE,
    log_size      INTEGER NOT NULL DEFAULT 0, -- position of the last entry
    register_size INTEGER NOT NULL DEFAULT 0, -- position of the last record
    last_at       INTEGER,                    -- latest instant of any entry or record
    epoch_at      INTEGER,                    -- instant of the last record of kind 'epoch'
    fence         INTEGER NOT NULL DEFAULT 0,
    lease_owner   BLOB,
    lease_until   INTEGER,
    secret        BLOB    NOT NULL DEFAULT (randomblob(32)) -- the key of handles
) STRICT;

CREATE TABLE register (
    district_id INTEGER NOT NULL,
    position    INTEGER NOT NULL,
    at          INTEGER NOT NULL,
    kind        TEXT    NOT NULL,
    hash        BLOB    NOT NULL,
    bytes       BLOB    NOT NULL,
    PRIMARY KEY (district_id, position)
) STRICT;

-- The cursors of the readers of a district's log.
CREATE TABLE reader (
    district_id INTEGER NOT NULL,
    reader      TEXT    NOT NULL,
    position    INTEGER NOT NULL,
    PRIMARY KEY (district_id, reader)
) STRICT, WITHOUT ROWID;

-- A case is stored as its journal. Its row has only what is needed to lock and to find it. sweep_at
-- is a lazily updated lower bound of wake_at, which sweeps read.
CREATE TABLE cases (
    district_id INTEGER NOT NULL,
    case_id     BLOB    NOT NULL,
    seq         INTEGER NOT NULL,
    at          INTEGER NOT NULL,
    outcome     TEXT    NOT NULL,
    follows     BLOB,
    wake_at     INTEGER,
    sweep_at    INTEGER,
    series      TEXT    NOT NULL, -- of its number; '' for none
    number      INTEGER NOT NULL, -- in that series
    PRIMARY KEY (district_id, case_id)
) STRICT;

CREATE INDEX cases_sweep ON cases (district_id, sweep_at, case_id) WHERE sweep_at IS NOT NULL;
CREATE INDEX cases_follows ON cases (district_id, follows, case_id) WHERE follows IS NOT NULL;

-- The numbers that the store has assigned, without gaps.
CREATE TABLE numbers (
    district_id INTEGER NOT NULL,
    series      TEXT    NOT NULL,
    number      INTEGER NOT NULL,
    case_id     BLOB    NOT NULL,
    PRIMARY KEY (district_id, series, number)
) STRICT, WITHOUT ROWID;

CREATE INDEX numbers_end ON numbers (district_id, number, series, case_id);

CREATE TABLE journal (
    district_id INTEGER NOT NULL,
    case_id     BLOB    NOT NULL,
    seq         INTEGER NOT NULL,
    position    INTEGER NOT NULL,
    command_id  BLOB,
    hash        BLOB    NOT NULL,
    bytes       BLOB    NOT NULL,
    PRIMARY KEY (district_id, case_id, seq)
) STRICT;

CREATE UNIQUE INDEX journal_position ON journal (district_id, position);
CREATE UNIQUE INDEX journal_command ON journal (district_id, command_id) WHERE command_id IS NOT NULL;

CREATE TABLE private (
    district_id INTEGER NOT NULL,
    case_id     BLOB    NOT NULL,
    seq         INTEGER NOT NULL,
    name        TEXT    NOT NULL,
    salt        BLOB,
    value       BLOB,
    PRIMARY KEY (district_id, case_id, seq, name)
) STRICT, WITHOUT ROWID;

CREATE INDEX private_handle ON private (district_id, value, case_id) WHERE name = '@handle';
CREATE INDEX private_found ON private (district_id, value, case_id) WHERE name >= '@find' AND name < '@finf';

-- One row per case for lists and reports, maintained by a reader. The table can be emptied at any
-- time, together with tally, total and that reader's cursor. See store.Summary for the columns.
CREATE TABLE summary (
    district_id INTEGER NOT NULL,
    case_id     BLOB    NOT NULL,
    seq         INTEGER NOT NULL, -- of the last entry summarised
    edition     INTEGER NOT NULL, -- of the code that computed the row
    again_at    INTEGER NOT NULL, -- when to recompute it; the end of the year 9999 for never
    procedure   TEXT    NOT NULL,
    state       TEXT    NOT NULL,
    outcome     TEXT    NOT NULL,
    unit        TEXT    NOT NULL,
    officer     TEXT    NOT NULL,
    month       TEXT    NOT NULL,
    opened_at   INTEGER NOT NULL,
    changed_at  INTEGER NOT NULL,
    due_at      INTEGER NOT NULL, -- the end of the year 9999 for none
    late_at     INTEGER,
    settled_at  INTEGER,
    late        INTEGER NOT NULL, -- whether it was settled late
    found       TEXT    NOT NULL,
    asked       TEXT    NOT NULL, -- who owes an answer to a finding
    received_at INTEGER NOT NULL,
    figures     TEXT    NOT NULL, -- see store.Figures
    counts_in   TEXT    NOT NULL, -- the month of the figures
    counted_at  INTEGER,
    PRIMARY KEY (district_id, case_id)
) STRICT; -- with a rowid, because SQLite then reads a row only if it passes the conditions on its index

CREATE INDEX summary_again ON summary (district_id, edition, again_at);
CREATE INDEX summary_opened ON summary (district_id, opened_at, case_id);
-- The receipt lets a report on an old period pass over the later cases without reading their rows.
CREATE INDEX summary_changed ON summary (district_id, changed_at, case_id, received_at);
CREATE INDEX summary_procedure ON summary (district_id, procedure, opened_at, case_id);
CREATE INDEX summary_late ON summary (district_id, late_at) WHERE outcome = '';
CREATE INDEX summary_due ON summary (district_id, due_at, case_id) WHERE outcome = '';
CREATE INDEX summary_asked ON summary (district_id) WHERE asked <> '';

-- Counts of summaries for each stored grouping; a column that is not grouped by is ''. They change
-- with the summaries, and hold nothing that time alone changes.
CREATE TABLE tally (
    district_id INTEGER NOT NULL,
    grouping_id INTEGER NOT NULL, -- index into store.StoredGroupings
    procedure   TEXT    NOT NULL,
    month       TEXT    NOT NULL,
    unit        TEXT    NOT NULL,
    outcome     TEXT    NOT NULL,
    found       TEXT    NOT NULL,
    cases       INTEGER NOT NULL,
    settled     INTEGER NOT NULL, -- cases that are settled
    late        INTEGER NOT NULL, -- cases that were settled late
    PRIMARY KEY (district_id, grouping_id, procedure, month, unit, outcome, found)
) STRICT, WITHOUT ROWID;

-- Sums of the figures of summaries. They change with the summaries. See store.Totals.
CREATE TABLE total (
    district_id INTEGER NOT NULL,
    month       TEXT    NOT NULL,
    procedure   TEXT    NOT NULL,
    step        TEXT    NOT NULL,
    party       TEXT    NOT NULL,
    count       INTEGER NOT NULL,
    over        INTEGER NOT NULL,
    excused     INTEGER NOT NULL,
    refused     INTEGER NOT NULL,
    excess      INTEGER NOT NULL,
    PRIMARY KEY (district_id, month, procedure, step, party)
) STRICT, WITHOUT ROWID;

-- How often the totals of a month have changed, so that a node can tell whether those that it has
-- read are still current.
CREATE TABLE revision (
    district_id INTEGER NOT NULL,
    month       TEXT    NOT NULL,
    number      INTEGER NOT NULL,
    PRIMARY KEY (district_id, month)
) STRICT, WITHOUT ROWID;

-- District data that is not hashed and can be replaced or erased. The district need not exist yet.
CREATE TABLE item (
    district_id INTEGER NOT NULL,
    district    TEXT    NOT NULL,
    kind        TEXT    NOT NULL,
    name        TEXT    NOT NULL,
    value       BLOB    NOT NULL,
    PRIMARY KEY (district_id, kind, name)
) STRICT, WITHOUT ROWID;

CREATE TABLE definition (
    number     INTEGER PRIMARY KEY,
    procedure  TEXT NOT NULL,
    version    TEXT NOT NULL,
    rules_hash BLOB NOT NULL,
    texts_hash BLOB NOT NULL,
    source     BLOB NOT NULL,
    UNIQUE (rules_hash, texts_hash)
) STRICT;

CREATE TABLE clock (
    one INTEGER PRIMARY KEY CHECK (one = 1),
    now INTEGER
) STRICT;

-- A copy has one row here until it is written to: the instant as of which it was made, and whether
-- it omits what an auditor must not see.
CREATE TABLE copy (
    one   INTEGER PRIMARY KEY CHECK (one = 1),
    at    INTEGER NOT NULL,
    audit INTEGER NOT NULL
) STRICT;
