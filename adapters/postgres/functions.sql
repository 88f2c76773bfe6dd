-- The present text of every function. The application role writes only through these functions.
--
-- The store runs this file as part of the latest migration, at the line that includes it. So a change here needs a new
-- migration, which may be otherwise empty. If a function gets other parameters, keep its old signature here with a body
-- that only calls check_schema, so that a running server of the previous release says why it has stopped.
--
-- The last parameter of every function, a_schema, is the number of migrations that the caller knows. The function
-- passes it to check_schema before it writes. That is how a migration stops the servers of older releases.
--
-- A function whose first parameter is a_district writes the tables of that district and no others. On Citus the whole
-- call goes to the worker that has the district, as one command and without a two-phase commit. For that it returns a
-- single value, and each of its statements compares district_id with a_district. It sets its own lock timeout, because
-- the session's settings stay on the coordinator.
--
-- Every writer locks the district's row, and under read committed each statement sees all earlier commits. So whatever
-- is read after taking that lock stays valid to the end.

-- +goose StatementBegin
-- Refuses a caller that was built for another version of the schema. The store replaces the placeholder with the number
-- of the migration. The number is not read from a table, because a Citus worker has only the tables of districts.
create or replace function motcua.check_schema(a_schema integer) returns void
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp as $$
begin
    if a_schema is distinct from :schema then
        raise 'a newer motcua has upgraded this database; stop this server, and install that release' using errcode = 'MC003';
    end if;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Decides and writes changes one by one. The arrays c_ have an element for each change, e_ for each
-- entry and p_ for each private value; e_change and p_change count changes from 1. Changes are
-- sorted by district, and a_district is the first. On Citus it is the only one.
--
-- The result has three numbers for each change:
--	1, position, count   won; its first entry has that log position, and an opening that number
--	2, 0, 0              replayed
--	3, seq, register     conflict; where the case and the register stand
--	4, 0, 0              unknown district
--	5, 0, 0              fence lost
--	6, 0, 0              the series has no number left
create or replace function motcua.commit(a_district bigint,
    c_district bigint[], c_case uuid[], c_expect bigint[], c_since timestamptz[], c_register bigint[], c_epoch timestamptz[],
    c_command uuid[], c_fence bigint[], c_seq bigint[], c_at timestamptz[], c_outcome text[],
    c_follows uuid[], c_wake timestamptz[], c_series text[], c_number bigint[], c_claim text[], c_seen bytea[],
    e_change bigint[], e_seq bigint[], e_command uuid[], e_hash bytea[], e_bytes bytea[],
    p_change bigint[], p_seq bigint[], p_name text[], p_salt bytea[], p_value bytea[],
    a_schema integer
) returns bigint[] language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    result bigint[] := '{}';
    home record;        -- the district, as it was locked
    size bigint;        -- of its log, with the changes so far
    latest timestamptz; -- instant of those changes
    e integer := 1;     -- the next entry
    p integer := 1;     -- the next private value
begin
    if current_setting('transaction_isolation') <> 'read committed' then
        raise exception 'a commit needs read committed' using errcode = 'MC001';
    end if;
    if c_district[cardinality(c_district)] <> a_district then -- districts do not wait long for each other
        perform set_config('lock_timeout', '200ms', true);
    end if;
    for i in 1 .. cardinality(c_district) loop
        if i = 1 or c_district[i] <> a_district then
            a_district := c_district[i];
            select d.name, d.log_size, d.register_size, d.epoch_at, d.fence into home from district d where d.district_id = a_district for no key update;
            perform motcua.check_schema(a_schema); -- after the lock; see the end of this file
            size := home.log_size;
            latest := null;
        end if;
        declare -- statements name no array: Citus 13 would copy it each time, and in an update it crashes
            v_case uuid := c_case[i];
            v_expect bigint := c_expect[i];
            v_since timestamptz := c_since[i];
            v_register bigint := c_register[i];
            v_command uuid := c_command[i];
            v_seq bigint := c_seq[i];
            v_at timestamptz := c_at[i];
            v_outcome text := c_outcome[i];
            v_follows uuid := c_follows[i];
            v_wake timestamptz := c_wake[i];
            v_sweep timestamptz := case when v_wake is not null then greatest(v_wake, v_at) end;
            v_series text := c_series[i];
            v_called text := home.name;
            v_claim text := c_claim[i];
            v_seen bytea := c_seen[i];
            v_number bigint := 0;
            v_hash bytea;
            v_bytes bytea;
            v_name text;
            v_salt bytea;
            kind bigint;
            stands bigint; -- the seq of a case that the change could not write
        begin
            perform from journal j where j.district_id = a_district and j.command_id = v_command;
            kind := case
                when found then 2
                when home.fence is null then 4
                when c_fence[i] not in (0, home.fence) then 5
                when v_register > home.register_size or c_epoch[i] is distinct from home.epoch_at then 3
                else 1 end;
            if kind = 1 and v_register < home.register_size then -- is the first unknown record older than the last entry?
                v_register := v_register + 1;
                perform from register r where r.district_id = a_district and r.position = v_register and r.at < v_at;
                kind := case when found then 3 else 1 end;
            end if;
            if kind = 1 and v_claim <> '' then
                select n.value into v_bytes from item n where n.district_id = a_district and n.kind = 'claim' and n.name = v_claim;
                kind := case when coalesce(v_bytes, '') = v_seen then 1 else 3 end;
            end if;

            if kind = 1 and v_expect > 0 then
                update cases c set seq = v_seq, at = v_at, outcome = v_outcome, follows = v_follows,
                    wake_at = v_wake, sweep_at = case when c.sweep_at > v_at then least(c.sweep_at, v_sweep) else v_sweep end
                where c.district_id = a_district and c.case_id = v_case and c.seq = v_expect and c.at = v_since;
                kind := case when found then 1 else 3 end;
            elsif kind = 1 then
                v_number := c_number[i];
                if v_series <> '' and v_number = 0 then
                    select k.number into v_number from numbers k where k.district_id = a_district and k.series = v_series order by k.number desc limit 1;
                    v_number := coalesce(v_number, 0) + 1;
                end if;
                if v_number > greatest(9999, c_number[i]) then
                    perform from cases c where c.district_id = a_district and c.case_id = v_case;
                    kind := case when found then 3 else 6 end;
                else
                    insert into cases (district_id, case_id, seq, at, outcome, follows, wake_at, sweep_at, series, number)
                    values (a_district, v_case, v_seq, v_at, v_outcome, v_follows, v_wake, v_sweep, v_series, v_number)
                    on conflict do nothing;
                    kind := case when found then 1 else 3 end;
                end if;
                if kind = 1 and v_number > c_number[i] then
                    insert into numbers (district_id, series, number, case_id) values (a_district, v_series, v_number, v_case);
                end if;
            end if;

            if kind = 1 and v_claim <> '' then -- motcua.put does not lock the district, so compare again
                v_bytes := uuid_send(v_command);
                if v_seen = '' then
                    insert into item (district_id, district, kind, name, value) values (a_district, v_called, 'claim', v_claim, v_bytes)
                    on conflict do nothing;
                else
                    update item n set value = v_bytes where n.district_id = a_district and n.kind = 'claim' and n.name = v_claim and n.value = v_seen;
                end if;
                if not found then
                    raise 'a claim has changed' using errcode = 'serialization_failure';
                end if;
            end if;

            if kind = 1 then
                result := result || array[kind, size + 1, v_number];
                latest := greatest(latest, v_at);
            elsif kind = 3 then
                select c.seq into stands from cases c where c.district_id = a_district and c.case_id = v_case;
                result := result || array[kind, coalesce(stands, 0), home.register_size];
            else
                result := result || array[kind, 0, 0];
            end if;
            while e_change[e] = i loop
                if kind = 1 then
                    size := size + 1;
                    v_seq := e_seq[e];
                    v_command := e_command[e];
                    v_hash := e_hash[e];
                    v_bytes := e_bytes[e];
                    insert into journal (district_id, case_id, seq, position, command_id, hash, bytes)
                    values (a_district, v_case, v_seq, size, v_command, v_hash, v_bytes);
                end if;
                e := e + 1;
            end loop;
            while p_change[p] = i loop
                if kind = 1 then
                    v_seq := p_seq[p];
                    v_name := p_name[p];
                    v_salt := p_salt[p];
                    v_bytes := p_value[p];
                    insert into private (district_id, case_id, seq, name, salt, value) values (a_district, v_case, v_seq, v_name, v_salt, v_bytes);
                end if;
                p := p + 1;
            end loop;
        end;
        if size > home.log_size and c_district[i + 1] is distinct from a_district then
            update district d set log_size = size, last_at = greatest(d.last_at, latest) where d.district_id = a_district;
        end if;
    end loop;
    return result;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- A shortcut to the result of motcua.commit, for tables on one server. Nearly always every change of a
-- batch wins, so it writes them all, with one statement for each table, and leaves the checks to
-- conditions and unique keys. If anything stands in the way, it undoes its work and calls motcua.commit.
--
-- The settings, and the subquery with "limit 1", keep the plans that were made on empty tables right
-- for large ones. Arrays are unnested in select lists, because in "from" the rows would be
-- materialised.
create or replace function motcua.batch(
    c_district bigint[], c_case uuid[], c_expect bigint[], c_since timestamptz[], c_register bigint[], c_epoch timestamptz[],
    c_command uuid[], c_fence bigint[], c_seq bigint[], c_at timestamptz[], c_outcome text[],
    c_follows uuid[], c_wake timestamptz[], c_series text[], c_number bigint[], c_claim text[], c_seen bytea[],
    e_change bigint[], e_seq bigint[], e_command uuid[], e_hash bytea[], e_bytes bytea[],
    p_change bigint[], p_seq bigint[], p_name text[], p_salt bytea[], p_value bytea[],
    a_schema integer
) returns bigint[] language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s'
set plan_cache_mode = force_generic_plan set enable_hashjoin = off set enable_mergejoin = off set enable_memoize = off
set enable_material = off set enable_bitmapscan = off as $$
declare
    result bigint[] := '{}';
    entries bigint[];      -- for each change, how many its district has up to and with it
    latests timestamptz[]; -- and the latest instant of those
    homes bigint[]; -- the districts that exist, in order; the next four arrays say how they stood
    sizes bigint[];
    registers bigint[];
    epochs timestamptz[];
    fences bigint[];
    home integer := 0; -- index into those
    size bigint;
    bases bigint[];  -- for each change, an entry's position less its seq
    counts bigint[]; -- for each change, the number of the case that it opens
    given bigint;
    moves bigint := 0;
    moved bigint;
begin
    if current_setting('transaction_isolation') <> 'read committed' then
        raise exception 'a commit needs read committed' using errcode = 'MC001';
    end if;
    if c_district[cardinality(c_district)] <> c_district[1] then
        perform set_config('lock_timeout', '200ms', true);
    end if;
    for i in 1 .. cardinality(c_district) loop
        entries[i] := c_seq[i] - c_expect[i] + case when c_district[i] = c_district[i - 1] then entries[i - 1] else 0 end;
        latests[i] := greatest(c_at[i], case when c_district[i] = c_district[i - 1] then latests[i - 1] end);
    end loop;
    begin
        with locked as ( -- in the order of the index; width_bucket finds a district's last change
            update district d set log_size = d.log_size + entries[width_bucket(d.district_id, c_district)],
                last_at = greatest(d.last_at, latests[width_bucket(d.district_id, c_district)])
            where d.district_id = any (c_district)
            returning d.district_id, d.log_size - entries[width_bucket(d.district_id, c_district)] as size,
                d.register_size, d.epoch_at, d.fence)
        select array_agg(l.district_id), array_agg(l.size), array_agg(l.register_size), array_agg(l.epoch_at), array_agg(l.fence)
        into homes, sizes, registers, epochs, fences from locked l;
        perform motcua.check_schema(a_schema); -- after the lock; see the end of this file

        for i in 1 .. cardinality(c_district) loop
            if c_district[i] is distinct from homes[home] then
                home := home + 1;
                size := sizes[home];
            end if;
            if (c_district[i] = homes[home] and c_register[i] = registers[home] and c_epoch[i] is not distinct from epochs[home]
                and c_fence[i] in (0, fences[home])) is not true then
                raise exception 'a district does not admit a change as it is' using errcode = 'MC002';
            end if;
            if c_claim[i] <> '' then -- items of this kind are never deleted, so a missing one was not seen either
                insert into item as n (district_id, district, kind, name, value)
                select d.district_id, d.name, 'claim', c_claim[i], uuid_send(c_command[i]) from district d where d.district_id = c_district[i]
                on conflict (district_id, kind, name) do update set value = excluded.value where n.value = c_seen[i];
                if not found then
                    raise exception 'a claim has changed' using errcode = 'MC002';
                end if;
            end if;
            given := 0;
            if c_expect[i] > 0 then
                moves := moves + 1;
            elsif c_series[i] = '' or c_number[i] > 0 then
                given := c_number[i];
            else
                insert into numbers (district_id, series, number, case_id)
                values (c_district[i], c_series[i], 1 + coalesce((
                    select k.number from numbers k where k.district_id = c_district[i] and k.series = c_series[i]
                    order by k.number desc limit 1), 0), c_case[i])
                returning number into given;
            end if;
            counts[i] := given;
            bases[i] := size - c_expect[i];
            result := result || array[1, size + 1, given];
            size := size + c_seq[i] - c_expect[i];
        end loop;

        if moves > 0 then
            update cases c set seq = u.seq, at = u.at, outcome = u.outcome, follows = u.follows,
                wake_at = u.wake, sweep_at = least(case when c.sweep_at > u.at then c.sweep_at end, case when u.wake is not null then greatest(u.wake, u.at) end)
            from (
                select unnest(c_district) as district_id, unnest(c_case) as case_id, unnest(c_expect) as expect, unnest(c_since) as since,
                    unnest(c_seq) as seq, unnest(c_at) as at, unnest(c_outcome) as outcome,
                    unnest(c_follows) as follows, unnest(c_wake) as wake) u
            cross join lateral (
                select k.ctid as place from cases k where k.district_id = u.district_id and k.case_id = u.case_id limit 1) k
            where c.ctid = k.place and c.seq = u.expect and c.at = u.since;
            get diagnostics moved = row_count;
            if moved <> moves then
                raise exception 'a case has changed' using errcode = 'MC002';
            end if;
        end if;
        if moves < cardinality(c_district) then
            insert into cases (district_id, case_id, seq, at, outcome, follows, wake_at, sweep_at, series, number)
            select c_district[i], c_case[i], c_seq[i], c_at[i], c_outcome[i], c_follows[i], c_wake[i],
                case when c_wake[i] is not null then greatest(c_wake[i], c_at[i]) end, c_series[i], counts[i]
            from (select unnest(array_positions(c_expect, 0)) as i) o;
        end if;
        insert into journal (district_id, case_id, seq, position, command_id, hash, bytes)
        select c_district[e.change], c_case[e.change], e.seq, bases[e.change] + e.seq, e.command_id, e.hash, e.bytes
        from (select unnest(e_change) as change, unnest(e_seq) as seq, unnest(e_command) as command_id, unnest(e_hash) as hash, unnest(e_bytes) as bytes) e;
        if cardinality(p_change) > 0 then
            insert into private (district_id, case_id, seq, name, salt, value)
            select c_district[p.change], c_case[p.change], p.seq, p.name, p.salt, p.value
            from (select unnest(p_change) as change, unnest(p_seq) as seq, unnest(p_name) as name, unnest(p_salt) as salt, unnest(p_value) as value) p;
        end if;
        return result;
    exception when sqlstate 'MC002' or integrity_constraint_violation then
        return motcua.commit(c_district[1], c_district, c_case, c_expect, c_since, c_register, c_epoch,
            c_command, c_fence, c_seq, c_at, c_outcome, c_follows, c_wake, c_series, c_number, c_claim, c_seen,
            e_change, e_seq, e_command, e_hash, e_bytes, p_change, p_seq, p_name, p_salt, p_value, a_schema);
    end;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Returns an object with a kind: 1 appended, 2 the register ends at size instead of a_expect, 3 a
-- record is older than at, 4 the id belongs to another district.
create or replace function motcua.append(
    a_district bigint, a_name text, a_expect bigint, a_at timestamptz[], a_kind text[], a_hash bytea[], a_bytes bytea[],
    a_schema integer
) returns json
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    d record;
    size bigint := a_expect + cardinality(a_at);
    latest timestamptz := a_at[cardinality(a_at)];
    back timestamptz;  -- the instant before the first record that goes back in time
    epoch timestamptz; -- of the last record that begins one
begin
    perform motcua.check_schema(a_schema);
    select k.name, k.register_size, k.last_at into d from district k where k.district_id = a_district for no key update;
    if not found and a_expect > 0 then
        return json_build_object('kind', 2, 'size', 0);
    end if;
    select a_at[u.n - 1] into back
    from unnest(a_at) with ordinality u (at, n) where u.n > 1 and u.at < a_at[u.n - 1] order by u.n limit 1;
    if d is null and back is null then
        insert into district (district_id, name) values (a_district, a_name) on conflict do nothing;
        select k.name, k.register_size, k.last_at into d from district k where k.district_id = a_district for no key update;
    end if;
    if d.name <> a_name then
        return json_build_object('kind', 4);
    elsif d.register_size <> a_expect then
        return json_build_object('kind', 2, 'size', d.register_size);
    elsif a_at[1] < d.last_at then
        return json_build_object('kind', 3, 'at', d.last_at);
    elsif back is not null then
        return json_build_object('kind', 3, 'at', back);
    end if;
    insert into register (district_id, position, at, kind, hash, bytes)
    select a_district, a_expect + u.n, u.at, u.kind, u.hash, u.bytes
    from unnest(a_at, a_kind, a_hash, a_bytes) with ordinality u (at, kind, hash, bytes, n);
    select max(u.at) into epoch from unnest(a_at, a_kind) u (at, kind) where u.kind = 'epoch';
    update district k set register_size = size, last_at = latest, epoch_at = coalesce(epoch, k.epoch_at) where k.district_id = a_district;
    return json_build_object('kind', 1);
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Appends records to a district's configuration log and, if that succeeds, writes the items that belong to them.
-- Returns the result of motcua.append. Citus sends a statement to a worker only if it is a single call.
create or replace function motcua.configure(
    a_district bigint, a_name text, a_expect bigint, a_at timestamptz[], a_kind text[], a_hash bytea[], a_bytes bytea[],
    a_item_kind text[], a_item_name text[], a_item_value bytea[],
    a_schema integer
) returns json
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    answer json;
begin
    perform motcua.check_schema(a_schema);
    answer := motcua.append(a_district, a_name, a_expect, a_at, a_kind, a_hash, a_bytes, a_schema);
    if (answer->>'kind')::int = 1 and cardinality(a_item_kind) > 0 then
        perform motcua.put(a_district, a_name, a_item_kind, a_item_name, a_item_value, a_schema);
    end if;
    return answer;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Enters a district in the directory.
create or replace function motcua.enlist(a_id bigint, a_name text, a_schema integer) returns void
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp as $$
begin
    perform motcua.check_schema(a_schema);
    insert into directory (id, name) values (a_id, a_name) on conflict do nothing;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- 1 moved, 2 not at a_from, 4 unknown district.
create or replace function motcua.cursor(a_district bigint, a_reader text, a_from bigint, a_to bigint, a_schema integer) returns integer
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
begin
    perform motcua.check_schema(a_schema);
    perform 1 from district d where d.district_id = a_district for no key update;
    if not found then
        return 4;
    end if;
    if a_from = 0 then
        insert into reader (district_id, reader, position) values (a_district, a_reader, a_to) on conflict do nothing;
    else
        update reader r set position = a_to where r.district_id = a_district and r.reader = a_reader and r.position = a_from;
    end if;
    return case when found then 1 else 2 end;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Writes summaries, updates their tally and totals, and moves a cursor unless a_from equals a_to. It
-- returns what motcua.cursor does, and writes nothing unless that is 1. s_case is in ascending order.
create or replace function motcua.summarise(a_district bigint, a_reader text, a_from bigint, a_to bigint,
    s_case uuid[], s_seq bigint[], s_edition bigint[], s_again timestamptz[], s_procedure text[], s_state text[], s_outcome text[],
    s_unit text[], s_officer text[], s_month text[], s_due timestamptz[], s_late timestamptz[],
    s_settled timestamptz[], s_settled_late boolean[], s_found text[],
    s_opened timestamptz[], s_changed timestamptz[], s_asked text[],
    s_received timestamptz[], s_figures text[], s_counts_in text[], s_counted timestamptz[], s_outline text[],
    a_schema integer) returns integer
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    moved integer := 1;
    -- The changes to the tally, by group.
    c_procedure text[];
    c_month text[];
    c_unit text[];
    c_outcome text[];
    c_found text[];
    c_cases integer[];
    c_settled integer[];
    c_late integer[];
    -- The figures that have changed, with how often each enters the totals or, if negative, leaves them.
    f_sign integer[];
    f_month text[];
    f_procedure text[];
    f_figures text[];
    revised text[];
begin
    perform motcua.check_schema(a_schema);
    if a_from <> a_to then
        moved := motcua.cursor(a_district, a_reader, a_from, a_to, a_schema);
    else
        perform 1 from district d where d.district_id = a_district for no key update;
        moved := case when found then 1 else 4 end;
    end if;
    if moved = 1 then
        -- Nothing is joined by case, because the planner would expect few rows and compare every pair. width_bucket is a
        -- binary search.
        with old as materialized ( -- as it was before this statement, also where Citus runs the parts one by one
            select s.procedure, s.month, s.unit, s.outcome, s.found, s.settled_at, s.late, s.counts_in, s.figures
            from summary s where s.district_id = a_district and s.case_id = any (s_case) and s.seq <= s_seq[width_bucket(s.case_id, s_case)]),
        kept as (
            insert into summary as s (district_id, case_id, seq, edition, again_at, procedure, state, outcome, unit, officer, month,
                due_at, late_at, settled_at, late, found, opened_at, changed_at, asked, received_at, figures, counts_in, counted_at, outline)
            select a_district, unnest(s_case), unnest(s_seq), unnest(s_edition), unnest(s_again),
                unnest(s_procedure), unnest(s_state), unnest(s_outcome), unnest(s_unit), unnest(s_officer), unnest(s_month),
                unnest(s_due), unnest(s_late), unnest(s_settled), unnest(s_settled_late), unnest(s_found),
                unnest(s_opened), unnest(s_changed), unnest(s_asked),
                unnest(s_received), unnest(s_figures), unnest(s_counts_in), unnest(s_counted), unnest(s_outline)
            on conflict (district_id, case_id) do update set seq = excluded.seq, edition = excluded.edition, again_at = excluded.again_at,
                procedure = excluded.procedure, state = excluded.state, outcome = excluded.outcome,
                unit = excluded.unit, officer = excluded.officer, month = excluded.month,
                due_at = excluded.due_at, late_at = excluded.late_at,
                settled_at = excluded.settled_at, late = excluded.late, found = excluded.found,
                opened_at = excluded.opened_at, changed_at = excluded.changed_at, asked = excluded.asked,
                received_at = excluded.received_at, figures = excluded.figures, counts_in = excluded.counts_in, counted_at = excluded.counted_at,
                outline = excluded.outline
            where s.seq <= excluded.seq
            returning s.procedure, s.month, s.unit, s.outcome, s.found, s.settled_at, s.late, s.counts_in, s.figures),
        signed as (
            select 1 as sign, k.procedure, k.month, k.unit, k.outcome, k.found, k.settled_at, k.late, k.counts_in, k.figures from kept k
            union all
            select -1, o.procedure, o.month, o.unit, o.outcome, o.found, o.settled_at, o.late, o.counts_in, o.figures from old o)
        select c.procedure, c.month, c.unit, c.outcome, c.found, c.cases, c.settled, c.late, f.sign, f.counts_in, f.procedure, f.figures
        into c_procedure, c_month, c_unit, c_outcome, c_found, c_cases, c_settled, c_late, f_sign, f_month, f_procedure, f_figures
        from (select array_agg(g.procedure) as procedure, array_agg(g.month) as month, array_agg(g.unit) as unit,
                array_agg(g.outcome) as outcome, array_agg(g.found) as found,
                array_agg(g.cases) as cases, array_agg(g.settled) as settled, array_agg(g.late) as late
            from (select n.procedure, n.month, n.unit, n.outcome, n.found, sum(n.sign)::integer as cases,
                    sum(n.sign * (n.settled_at is not null)::integer)::integer as settled, sum(n.sign * n.late::integer)::integer as late
                from signed n group by 1, 2, 3, 4, 5) g) c,
            (select array_agg(g.sign) as sign, array_agg(g.counts_in) as counts_in, array_agg(g.procedure) as procedure,
                array_agg(g.figures) as figures
            from (select sum(n.sign)::integer as sign, n.counts_in, n.procedure, n.figures from signed n where n.figures <> ''
                group by 2, 3, 4 having sum(n.sign) <> 0) g) f;

        -- As a part of the statement above, this would make Citus send its input to every worker.
        insert into tally as t (district_id, grouping_id, procedure, month, unit, outcome, found, cases, settled, late)
        select a_district, g.id, case when g.procedure then c.procedure else '' end, case when g.month then c.month else '' end,
            case when g.unit then c.unit else '' end, c.outcome, case when g.found then c.found else '' end, sum(c.cases), sum(c.settled), sum(c.late)
        from (select unnest(c_procedure) as procedure, unnest(c_month) as month, unnest(c_unit) as unit, unnest(c_outcome) as outcome,
            unnest(c_found) as found, unnest(c_cases) as cases, unnest(c_settled) as settled, unnest(c_late) as late) c
        cross join (values (0, false, false, false, true), (1, true, false, false, false), (2, true, true, true, true))
            g (id, procedure, month, unit, found)
        group by 1, 2, 3, 4, 5, 6, 7 having (sum(c.cases), sum(c.settled), sum(c.late)) <> (0, 0, 0)
        on conflict on constraint tally_pkey do update set
            cases = t.cases + excluded.cases, settled = t.settled + excluded.settled, late = t.late + excluded.late;

        if f_sign is not null then
            with added as (
                insert into total as t (district_id, month, procedure, step, party, count, over, excused, refused, excess)
                select a_district, c.month, c.procedure, c.step, c.party, c.count, c.over, c.excused, c.refused, c.excess
                from (
                    select f.month, f.procedure, line ->> 0 as step, line ->> 1 as party,
                        sum(f.sign * (line ->> 2)::bigint) as count, sum(f.sign * (line ->> 3)::bigint) as over,
                        sum(f.sign * (line ->> 4)::bigint) as excused, sum(f.sign * (line ->> 5)::bigint) as refused,
                        sum(f.sign * (line ->> 6)::bigint) as excess
                    from (select u.sign, u.month, u.procedure, jsonb_array_elements(u.figures::jsonb) as line
                        from (select unnest(f_sign) as sign, unnest(f_month) as month, unnest(f_procedure) as procedure,
                            unnest(f_figures) as figures) u) f
                    group by 1, 2, 3, 4) c
                where (c.count, c.over, c.excused, c.refused, c.excess) <> (0, 0, 0, 0, 0)
                on conflict on constraint total_pkey do update set
                    count = t.count + excluded.count, over = t.over + excluded.over, excused = t.excused + excluded.excused,
                    refused = t.refused + excluded.refused, excess = t.excess + excluded.excess
                returning t.month)
            select array_agg(distinct a.month) into revised from added a;

            insert into revision as r (district_id, month, number) select a_district, unnest(revised), 1
            on conflict on constraint revision_pkey do update set number = r.number + 1;
        end if;
    end if;
    return moved;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Returns the fence, 0 while another owner holds the lease, or -1 for an unknown district. a_life
-- is in microseconds, by this server's clock.
create or replace function motcua.lease(a_district bigint, a_owner uuid, a_life bigint, a_schema integer) returns bigint
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    d record;
    now timestamptz;
begin
    perform motcua.check_schema(a_schema);
    select k.fence, k.lease_owner, k.lease_until into d from district k where k.district_id = a_district;
    if d.lease_owner <> a_owner and clock_timestamp() < d.lease_until then
        return 0; -- polling for a held lease takes no lock
    end if;
    select k.fence, k.lease_owner, k.lease_until into d from district k where k.district_id = a_district for no key update;
    if not found then
        return -1;
    end if;
    now := clock_timestamp(); -- after the wait for the row
    if d.lease_owner is distinct from a_owner then
        if now < d.lease_until then
            return 0;
        end if;
        d.fence := d.fence + 1;
    end if;
    update district k set fence = d.fence, lease_owner = a_owner, lease_until = now + a_life * interval '1 microsecond'
    where k.district_id = a_district;
    return d.fence;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Moves the sweep bounds of cases to their wake times, unless a case has changed.
create or replace function motcua.sweep(a_district bigint, a_case uuid[], a_seq bigint[], a_schema integer) returns void
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    u record;
begin
    perform motcua.check_schema(a_schema);
    perform 1 from district d where d.district_id = a_district for no key update;
    for u in select unnest(a_case) as case_id, unnest(a_seq) as seq loop
        update cases c set sweep_at = case when c.wake_at is not null then greatest(c.wake_at, c.at) end
        where c.district_id = a_district and c.case_id = u.case_id and c.seq = u.seq;
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Removes the named values, or all if no name is given, of the entries a_first to a_last. Returns their number.
create or replace function motcua.erase(
    a_district bigint, a_case uuid, a_first bigint, a_last bigint, a_name text[],
    a_schema integer
) returns bigint
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    erased bigint;
begin
    perform motcua.check_schema(a_schema);
    perform 1 from district d where d.district_id = a_district for no key update;
    delete from private p where p.district_id = a_district and p.case_id = a_case and p.seq between a_first and a_last
        and p.name >= '@find' and p.name < '@finf' and (cardinality(a_name) = 0 or substr(p.name, 7) = any (a_name));
    delete from private p where p.district_id = a_district and p.case_id = a_case and p.seq between a_first and a_last
        and (cardinality(a_name) = 0 or p.name = any (a_name));
    get diagnostics erased = row_count;
    return erased;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Sets a district's secret: 1 done, 2 it has entries, 4 unknown district.
create or replace function motcua.adopt(a_district bigint, a_secret bytea, a_schema integer) returns integer
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
begin
    perform motcua.check_schema(a_schema);
    perform 1 from district d where d.district_id = a_district for no key update;
    if not found then
        return 4;
    end if;
    update district d set secret = a_secret where d.district_id = a_district and d.log_size = 0;
    return case when found then 1 else 2 end;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Writes or replaces items; a null value erases. Rows are written in sorted order, so that two
-- callers do not deadlock.
create or replace function motcua.put(a_district bigint, a_called text, a_kind text[], a_name text[], a_value bytea[], a_schema integer) returns void
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
begin
    perform motcua.check_schema(a_schema);
    delete from item n using unnest(a_kind, a_name, a_value) u (kind, name, value)
    where n.district_id = a_district and n.kind = u.kind and n.name = u.name and u.value is null;
    insert into item (district_id, district, kind, name, value)
    select a_district, a_called, u.kind, u.name, u.value from unnest(a_kind, a_name, a_value) u (kind, name, value)
    where u.value is not null order by u.kind, u.name
    on conflict (district_id, kind, name) do update set value = excluded.value;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Replaces each item that still has the value a_seen, and returns for each whether it did. An empty a_seen stands for no
-- item, and a null a_value deletes the item.
create or replace function motcua.swap(
    a_district bigint, a_called text, a_seen bytea[], a_kind text[], a_name text[], a_value bytea[], a_schema integer
) returns boolean[] language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    result boolean[] := '{}';
    v_seen bytea;
    v_kind text;
    v_name text;
    v_value bytea;
begin
    perform motcua.check_schema(a_schema);
    for i in 1 .. cardinality(a_name) loop
        v_seen := a_seen[i];
        v_kind := a_kind[i];
        v_name := a_name[i];
        v_value := a_value[i];
        if v_seen = '' then
            insert into item (district_id, district, kind, name, value) values (a_district, a_called, v_kind, v_name, v_value)
            on conflict do nothing;
        elsif v_value is null then
            delete from item n where n.district_id = a_district and n.kind = v_kind and n.name = v_name and n.value = v_seen;
        else
            update item n set value = v_value where n.district_id = a_district and n.kind = v_kind and n.name = v_name and n.value = v_seen;
        end if;
        result := result || found;
    end loop;
    return result;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Stores the definitions of new versions. Returns false and stores none if a definition would change a stored version.
create or replace function motcua.define(
    a_procedure text[], a_version text[], a_rules_hash bytea[], a_texts_hash bytea[], a_source bytea[],
    a_schema integer
) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    stored bigint;
    last bigint;
begin
    perform motcua.check_schema(a_schema);
    select c.size, c.size into strict stored, last from catalogue c where c.one = 1 for no key update;
    perform 1 from definition d
        join unnest(a_procedure, a_version, a_rules_hash, a_texts_hash) as a (procedure, version, rules_hash, texts_hash)
        on d.procedure = a.procedure and d.version = a.version
        where not exists (select from definition s where s.rules_hash = a.rules_hash and s.texts_hash = a.texts_hash);
    if found then
        return false;
    end if;
    for i in 1 .. cardinality(a_procedure) loop
        perform 1 from definition d where d.rules_hash = a_rules_hash[i] and d.number <= stored;
        if not found then
            last := last + 1;
            insert into definition (number, procedure, version, rules_hash, texts_hash, source)
            values (last, a_procedure[i], a_version[i], a_rules_hash[i], a_texts_hash[i], a_source[i]);
        end if;
    end loop;
    update catalogue c set size = last where c.one = 1;
    return true;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Moves a virtual clock forward. Returns false if the clock is real.
create or replace function motcua.advance(a_to timestamptz, a_schema integer) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
    perform motcua.check_schema(a_schema);
    update clock c set now = a_to where c.one = 1 and (c.now is null or c.now < a_to);
    return exists (select from clock c where c.one = 1);
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Gives a database a virtual clock. Returns false if it already has districts on a real clock.
create or replace function motcua.virtual(a_schema integer) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
    perform motcua.check_schema(a_schema);
    perform 1 from catalogue c where c.one = 1 for update;
    if exists (select from clock c where c.one = 1) then
        return true;
    end if;
    if exists (select d.district_id from district d limit 1) then
        return false;
    end if;
    insert into clock (one) values (1);
    return true;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Lists what keeps dead rows from being removed: the oldest session and prepared transaction with
-- their start times, and slots and standbys with the transaction they hold. It reveals no more than
-- that about other users' sessions, which the application cannot see by itself. o_seen is false if
-- the owner cannot see them either, for lack of pg_read_all_stats.
create or replace function motcua.health(a_schema integer) returns table (o_what text, o_since timestamptz, o_holds text, o_now timestamptz, o_seen boolean)
language sql volatile security definer set search_path = pg_catalog, pg_temp as $$
    select motcua.check_schema(a_schema);
    select w.what, w.since, w.holds, clock_timestamp(), pg_has_role(current_user, 'pg_read_all_stats', 'usage')
    from (
        (select 'session' as what, a.xact_start as since, '' as holds from pg_stat_activity a
            where a.datname = current_database() and a.backend_type = 'client backend' and a.pid <> pg_backend_pid()
            and (a.backend_xmin is not null or a.backend_xid is not null) and a.xact_start is not null order by a.xact_start limit 1)
        union all
        (select 'prepared transaction', x.prepared, '' from pg_prepared_xacts x where x.database = current_database() order by x.prepared limit 1)
        union all
        select 'replication slot ' || s.slot_name, null, coalesce(s.xmin, s.catalog_xmin)::text from pg_replication_slots s
            where s.xmin is not null or s.catalog_xmin is not null
        union all
        select 'standby ' || a.application_name, null, a.backend_xmin::text from pg_stat_activity a
            where a.backend_type = 'walsender' and a.backend_xmin is not null
        union all
        select '', null, '') w
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Describes this server and counts its standbys. The timeline is that of the WAL being written,
-- because the one in the control file changes only with the next checkpoint.
create or replace function motcua.server(a_schema integer) returns table (o_name text, o_value text)
language sql volatile security definer set search_path = pg_catalog, pg_temp as $$
    select motcua.check_schema(a_schema);
    select f.name, f.value
    from (
        select count(r.pid) as standbys, count(r.pid) filter (where r.sync_state = 'sync') as synchronous from pg_stat_replication r
        where not exists (select from pg_replication_slots s where s.active_pid = r.pid and s.slot_type = 'logical')) n
    cross join lateral (values
        ('system', concat_ws('/', (pg_control_system()).system_identifier,
            (select d.oid from pg_database d where d.datname = current_database()), 'motcua'::text::regnamespace::oid)),
        ('timeline', case when pg_is_in_recovery() then '' else left(pg_walfile_name(pg_current_wal_lsn()), 8) end),
        ('started', to_json(pg_postmaster_start_time()) #>> '{}'),
        ('now', to_json(clock_timestamp()) #>> '{}'),
        ('synchronous_standby_names', current_setting('synchronous_standby_names')),
        ('standbys', n.standbys::text),
        ('synchronous', n.synchronous::text)) f (name, value)
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Records the server on which the database is whole.
create or replace function motcua.remember(a_system text, a_timeline text, a_schema integer) returns boolean
language sql volatile security definer set search_path = pg_catalog, motcua, pg_temp as $$
    select motcua.check_schema(a_schema);
    insert into server (one, system, timeline, at) values (1, a_system, a_timeline, clock_timestamp())
    on conflict (one) do update set system = excluded.system, timeline = excluded.timeline, at = excluded.at
    returning true
$$;
-- +goose StatementEnd

revoke all on all functions in schema motcua from public;
grant execute on all functions in schema motcua to motcua_app;

-- This statement changes nothing, but locks the table until the migration commits, and on Citus locks every shard. An
-- older server's commit that has begun therefore either ends before the migration, or waits for it and then meets the
-- new check_schema. Without the lock, it could add an entry of an older rules edition behind a newer one.
alter table motcua.district alter column log_size set default 0;
