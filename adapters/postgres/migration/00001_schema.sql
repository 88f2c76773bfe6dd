-- The application role, districts with their registers, cases with their journals, and tables that
-- belong to no district. district_id is derived from the name and begins every key. Instants are
-- timestamptz, truncated to microseconds by the sender. On Citus every table with a district_id is
-- distributed by it, and the others stay on the coordinator.
--
-- Roles are server-wide, so several databases share motcua_app, and the owner must be a member of
-- it. If the owner may not create roles, an administrator runs this first:
--	create role motcua_app nologin; grant motcua_app to <owner>;

-- +goose Up
-- +goose StatementBegin
do $$
begin
    if not exists (select from pg_roles where rolname = 'motcua_app') then
        begin
            create role motcua_app nologin;
        exception when duplicate_object or unique_violation then
            null; -- another database was faster
        end;
    end if;
    if not pg_has_role(current_user, 'motcua_app', 'member') then
        begin
            execute format('grant motcua_app to %I', current_user);
        exception when unique_violation then
            null;
        end;
    end if;
end
$$;
-- +goose StatementEnd
grant usage on schema motcua to motcua_app;
-- The edition counts changes to existing migrations.
comment on schema motcua is 'motcua, edition 12';

-- Each migration states the oldest program that it allows, by the number of migrations that the
-- program knows.
create table motcua.compatibility (
    version bigint not null primary key,
    oldest  bigint not null
);

insert into motcua.compatibility (version, oldest) values (1, 1);

create table motcua.district (
    district_id   bigint not null primary key,
    name          text   not null collate "C",
    log_size      bigint not null default 0, -- position of the last entry
    register_size bigint not null default 0, -- position of the last record
    last_at       timestamptz,               -- latest instant of any entry or record
    epoch_at      timestamptz,               -- instant of the last record that began an epoch
    fence         bigint not null default 0,
    lease_owner   uuid,
    lease_until   timestamptz,
    -- The key of handles. Reporting roles must not be able to read this column.
    secret        bytea  not null default decode(replace(gen_random_uuid()::text || gen_random_uuid()::text, '-', ''), 'hex')
) with (fillfactor = 10); -- one row, updated by every commit

create table motcua.register (
    district_id bigint      not null,
    position    bigint      not null,
    at          timestamptz not null,
    kind        text        not null,
    hash        bytea       not null,
    bytes       bytea       not null,
    primary key (district_id, position)
);

-- The cursors of the readers of a district's log.
create table motcua.reader (
    district_id bigint not null,
    reader      text   not null collate "C",
    position    bigint not null,
    primary key (district_id, reader)
);

-- A case row caches the fold of its journal. sweep_at is the exception: it is a lazily updated
-- lower bound of wake_at, which sweeps read. wake_at is not indexed, so postponing it updates no
-- index. The secondary indexes are partial, so that a lookup by primary key cannot be planned over
-- them; on empty tables they would look just as cheap.
create table motcua.cases (
    district_id bigint      not null,
    case_id     uuid        not null,
    seq         bigint      not null,
    at          timestamptz not null,
    outcome     text        not null,
    unit        text        not null collate "C",
    officer     text        not null,
    follows     uuid,
    wake_at     timestamptz,
    sweep_at    timestamptz,
    doc         bytea       not null,
    series      text        not null, -- of its number; '' for none
    number      bigint      not null, -- in that series
    primary key (district_id, case_id)
) with (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);

create index cases_sweep on motcua.cases (district_id, sweep_at, case_id) where sweep_at is not null;
create index cases_unit on motcua.cases (district_id, unit, case_id) where unit <> '';
create index cases_follows on motcua.cases (district_id, follows, case_id) where follows is not null;

-- The numbers that the store has assigned, without gaps.
create table motcua.numbers (
    district_id bigint not null,
    series      text   not null collate "C",
    number      bigint not null check (number <= 9999),
    case_id     uuid   not null,
    primary key (district_id, series, number)
);

-- An expression index, so that a lookup by primary key cannot be planned over it.
create index numbers_end on motcua.numbers (district_id, lpad(number::text, 4, '0'), series);

create table motcua.journal (
    district_id bigint      not null,
    case_id     uuid        not null,
    seq         bigint      not null,
    position    bigint      not null,
    command_id  uuid,
    hash        bytea       not null,
    bytes       bytea       not null,
    primary key (district_id, case_id, seq)
) with (autovacuum_vacuum_insert_scale_factor = 0.02, autovacuum_analyze_scale_factor = 0.02);

-- journal_command keeps a command id unique in its district and finds it by id alone. With
-- time-ordered ids (UUID v7) its cost does not grow with the journal. BenchmarkHistory, on a busy
-- machine, with batches of 64 one-entry changes, at 200,000 and 2,000,000 entries:
--	with the index:  1,589 and 1,588 B of WAL per change, 3,630 and 4,981 changes per second
--	without it:      1,468 and 1,410 B, 4,345 and 4,844 per second (replays looked up by case)
--	with random ids: 1,993 B at 200,000
create unique index journal_position on motcua.journal (district_id, position);
create unique index journal_command on motcua.journal (district_id, command_id) where command_id is not null;

create table motcua.private (
    district_id bigint not null,
    case_id     uuid   not null,
    seq         bigint not null,
    name        text   not null collate "C",
    salt        bytea  not null,
    value       bytea  not null,
    primary key (district_id, case_id, seq, name)
);

create index private_handle on motcua.private (district_id, value, case_id) where name = '@handle';
create index private_found on motcua.private (district_id, value, case_id) where name >= '@find' and name < '@finf';

-- One row per case for lists and reports, maintained by a reader. The table can be emptied at any
-- time, together with that reader's cursor. See store.Summary for the columns.
create table motcua.summary (
    district_id bigint      not null,
    case_id     uuid        not null,
    seq         bigint      not null, -- of the last entry summarised
    edition     bigint      not null, -- of the code that computed the row
    again_at    timestamptz not null, -- when to recompute it; the end of the year 9999 for never
    procedure   text        not null,
    state       text        not null,
    outcome     text        not null,
    unit        text        not null,
    officer     text        not null,
    month       text        not null,
    opened_at   timestamptz not null,
    changed_at  timestamptz not null,
    due_at      timestamptz not null, -- the end of the year 9999 for none
    late_at     timestamptz,
    settled_at  timestamptz,
    late        boolean     not null, -- whether it was settled late
    found       text        not null,
    asked       text        not null, -- who owes an answer to a finding
    primary key (district_id, case_id)
) with (fillfactor = 80);

create index summary_again on motcua.summary (district_id, edition, again_at);
create index summary_opened on motcua.summary (district_id, opened_at, case_id);
create index summary_changed on motcua.summary (district_id, changed_at, case_id);
create index summary_procedure on motcua.summary (district_id, procedure, opened_at, case_id);
create index summary_late on motcua.summary (district_id, late_at) where outcome = '';
create index summary_due on motcua.summary (district_id, due_at, case_id) where outcome = '';
create index summary_asked on motcua.summary (district_id) where asked <> '';

-- Counts of summaries for each stored grouping; a column that is not grouped by is ''. They change
-- with the summaries, and hold nothing that time alone changes.
create table motcua.tally (
    district_id bigint  not null,
    grouping_id integer not null, -- index into store.StoredGroupings
    procedure   text    not null,
    month       text    not null,
    unit        text    not null,
    outcome     text    not null,
    found       text    not null,
    cases       bigint  not null,
    settled     bigint  not null, -- cases that are settled
    late        bigint  not null, -- cases that were settled late
    primary key (district_id, grouping_id, procedure, month, unit, outcome, found)
) with (fillfactor = 50);

-- District data that is not hashed and can be replaced or erased. The district need not exist yet,
-- so its name is repeated here.
create table motcua.note (
    district_id bigint not null,
    district    text   not null collate "C",
    kind        text   not null collate "C",
    name        text   not null collate "C",
    value       bytea  not null,
    primary key (district_id, kind, name)
);

-- The names of the districts, kept only on Citus. There the coordinator can list them while a worker
-- is down.
create table motcua.directory (
    id   bigint not null primary key,
    name text   not null collate "C"
);

create table motcua.definition (
    number    bigint not null unique, -- insertion order
    procedure text   not null,
    version   text   not null,
    identity  bytea  not null,
    wording   bytea  not null,
    source    bytea  not null,
    primary key (identity, wording)
);

-- One row, which define_v1 locks.
create table motcua.catalogue (
    one  integer primary key check (one = 1),
    size bigint  not null
);

insert into motcua.catalogue (one, size) values (1, 0);

-- One row in a database with a virtual clock, none in others. Commits leave it alone, so the clock
-- shows the later of this and the last_at of any district.
create table motcua.clock (
    one integer primary key check (one = 1),
    now timestamptz
);

-- The server on which the database was last known to be whole, in at most one row. A database that
-- finds itself on another one may have gone back in time.
create table motcua.server (
    one      integer     primary key check (one = 1),
    system   text        not null,
    timeline text        not null,
    lossless boolean     not null, -- every standby was synchronous
    at       timestamptz not null
);

-- Row-level security hides all district rows from a reporting role until it gets its own policy.
grant select on all tables in schema motcua to motcua_app;

alter table motcua.district enable row level security;
alter table motcua.register enable row level security;
alter table motcua.reader enable row level security;
alter table motcua.cases enable row level security;
alter table motcua.journal enable row level security;
alter table motcua.private enable row level security;
alter table motcua.summary enable row level security;
alter table motcua.note enable row level security;
alter table motcua.tally enable row level security;
alter table motcua.numbers enable row level security;

create policy application on motcua.district for select to motcua_app using (true);
create policy application on motcua.register for select to motcua_app using (true);
create policy application on motcua.reader for select to motcua_app using (true);
create policy application on motcua.cases for select to motcua_app using (true);
create policy application on motcua.journal for select to motcua_app using (true);
create policy application on motcua.private for select to motcua_app using (true);
create policy application on motcua.summary for select to motcua_app using (true);
create policy application on motcua.note for select to motcua_app using (true);
create policy application on motcua.tally for select to motcua_app using (true);
create policy application on motcua.numbers for select to motcua_app using (true);
