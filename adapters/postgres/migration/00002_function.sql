-- The application role writes only through these functions.
--
-- commit_v1 commits a batch in one call and one transaction. Changes are numbered from 1. a_end
-- splits the batch into segments in which no case and no command id repeats. Segments run in order,
-- so the outcomes are the same as if the changes had arrived one by one.
--
-- Each output array has one element per change. o_kind is 1 won, 2 replayed, 3 conflict, 4 unknown
-- district or 5 fence lost.
--
-- Every writer locks the district's row, and under read committed each statement sees all earlier
-- commits. So whatever is read after taking that lock, including ctids, stays valid to the end.
-- Subqueries with "limit 1" keep the planner from reversing a join on tables that were empty at
-- planning time. Arrays are unnested in select lists, because in "from" the rows would be
-- materialised.
--
-- The set-based statements have a start-up cost that is too high for a single change. So a batch of
-- one first tries a fast path by primary key. If that does not win, it has written nothing, and the
-- general path finds the outcome.

-- +goose Up
-- +goose StatementBegin
create function motcua.commit_v1(
    a_end bigint[], a_district bigint[], a_case uuid[], a_expect bigint[], a_since timestamptz[], a_register bigint[], a_command uuid[], a_fence bigint[],
    a_seq bigint[], a_at timestamptz[], a_outcome text[],
    a_unit text[], a_officer text[], a_follows uuid[], a_wake timestamptz[], a_doc bytea[], a_series text[], a_number bigint[],
    e_change bigint[], e_seq bigint[], e_command uuid[], e_hash bytea[], e_bytes bytea[],
    p_change bigint[], p_seq bigint[], p_name text[], p_salt bytea[], p_value bytea[],
    out o_kind bigint[], out o_seq bigint[], out o_position bigint[], out o_register bigint[], out o_number bigint[]
) language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp
set plan_cache_mode = force_generic_plan
set enable_seqscan = off
set enable_hashjoin = off
set enable_mergejoin = off
set enable_memoize = off
set jit = off
as $$
declare
    lo bigint := 1;
    hi bigint;
    kinds bigint[];     -- o_kind of each change in the segment
    seqs bigint[];      -- current seq of each case
    positions bigint[]; -- position of the first entry, if the change wins
    registers bigint[]; -- last register position of each district
    given bigint[];     -- count in the series, if the change opens a case
    places tid[];       -- ctid of each case
    homes tid[];        -- ctid of each district
    wins bigint;
    opens bigint;       -- wins that open their case
    moved bigint;
    home record;        -- fast path: the district
    sweep timestamptz;  -- fast path: the sweep bound
    counted bigint;     -- fast path: the count, if the change opens a case
begin
    if current_setting('transaction_isolation') <> 'read committed' then
        raise exception 'commit_v1 needs read committed' using errcode = 'MC001';
    end if;
    if cardinality(a_district) = 1 then
        select d.log_size, d.register_size, d.fence into home from district d where d.district_id = a_district[1] for no key update;
        if a_fence[1] in (0, home.fence) and a_register[1] = home.register_size
            and not exists (select from journal j where j.district_id = a_district[1] and j.command_id = a_command[1]) then
            sweep := case when a_wake[1] is not null then greatest(a_wake[1], a_at[1]) end;
            if a_expect[1] = 0 then
                counted := a_number[1];
                if a_series[1] <> '' and counted = 0 then
                    counted := 1 + coalesce((select k.number from numbers k where k.district_id = a_district[1] and k.series = a_series[1]
                        order by k.number desc limit 1), 0);
                end if;
                insert into cases (district_id, case_id, seq, at, outcome, unit, officer, follows, wake_at, sweep_at, doc, series, number)
                values (a_district[1], a_case[1], a_seq[1], a_at[1], a_outcome[1],
                    a_unit[1], a_officer[1], a_follows[1], a_wake[1], sweep, a_doc[1], a_series[1], counted) on conflict do nothing;
                if found and a_number[1] < counted then
                    insert into numbers (district_id, series, number, case_id) values (a_district[1], a_series[1], counted, a_case[1]);
                end if;
            else
                update cases c set
                    seq = a_seq[1], at = a_at[1], outcome = a_outcome[1],
                    unit = a_unit[1], officer = a_officer[1], follows = a_follows[1], wake_at = a_wake[1],
                    sweep_at = case when c.sweep_at > a_at[1] then least(c.sweep_at, sweep) else sweep end, doc = a_doc[1]
                where c.district_id = a_district[1] and c.case_id = a_case[1] and c.seq = a_expect[1] and c.at = a_since[1];
            end if;
            if found then
                for i in 1 .. cardinality(e_seq) loop
                    insert into journal (district_id, case_id, seq, position, command_id, hash, bytes)
                    values (a_district[1], a_case[1], e_seq[i], home.log_size + i, e_command[i], e_hash[i], e_bytes[i]);
                end loop;
                for i in 1 .. cardinality(p_seq) loop
                    insert into private (district_id, case_id, seq, name, salt, value)
                    values (a_district[1], a_case[1], p_seq[i], p_name[i], p_salt[i], p_value[i]);
                end loop;
                update district d set log_size = home.log_size + cardinality(e_seq), last_at = greatest(d.last_at, a_at[1]) where d.district_id = a_district[1];
                update clock c set now = a_at[1] where c.one = 1 and (c.now is null or c.now < a_at[1]);
                o_kind := array[1];
                o_seq := a_expect;
                o_position := array[home.log_size + 1];
                o_register := array[home.register_size];
                o_number := array[coalesce(counted, 0)];
                return;
            end if;
        end if;
    end if;
    perform 1 from district d where d.district_id = any (a_district) order by d.district_id for no key update;
    foreach hi in array a_end loop
        -- Decide each outcome, replays first, and assign log positions under the district's lock.
        select array_agg(r.kind), array_agg(r.seq), array_agg(r.position), array_agg(r.register), array_agg(r.place), array_agg(r.home),
            count(r.n) filter (where r.kind = 1), count(r.n) filter (where r.kind = 1 and r.seq = 0)
        into kinds, seqs, positions, registers, places, homes, wins, opens
        from (
            select q.n, q.kind, q.seq, q.registered as register, q.place, q.home, q.log_size + 1 + coalesce(sum(q.length) filter (where q.kind = 1)
                over (partition by q.district_id order by q.n rows between unbounded preceding and 1 preceding), 0) as position
            from (
                select u.n, u.district_id, u.seq - u.expect as length, coalesce(c.seq, 0) as seq, c.place, d.place as home,
                    coalesce(d.log_size, 0) as log_size, coalesce(d.register_size, 0) as registered, case
                        when j.seq is not null then 2
                        when d.fence is null then 4
                        when u.fence not in (0, d.fence) then 5
                        when u.expect <> coalesce(c.seq, 0) or u.since <> c.at or u.register > d.register_size
                            or u.register < d.register_size and ( -- is the first unknown record older than the last entry?
                                select r.at < u.at from register r where r.district_id = u.district_id and r.position = u.register + 1) then 3
                        else 1 end::bigint as kind
                from (
                    select generate_subscripts(a_district, 1)::bigint as n, unnest(a_district) as district_id, unnest(a_case) as case_id,
                        unnest(a_expect) as expect, unnest(a_since) as since, unnest(a_register) as register,
                        unnest(a_seq) as seq, unnest(a_at) as at, unnest(a_command) as command_id, unnest(a_fence) as fence) u
                left join lateral (
                    select k.ctid as place, k.fence, k.log_size, k.register_size from district k where k.district_id = u.district_id limit 1) d on true
                left join lateral (
                    select k.seq from journal k where k.district_id = u.district_id and k.command_id = u.command_id limit 1) j on true
                left join lateral (
                    select k.ctid as place, k.seq, k.at from cases k where k.district_id = u.district_id and k.case_id = u.case_id limit 1) c on true
                where u.n between lo and hi) q
            order by q.n) r;

        given := array_fill(0::bigint, array[cardinality(kinds)]);
        if opens > 0 then
            -- Openings in one series are numbered in log order.
            select array_agg(case when u.counts then coalesce(k.number, 0) + u.nth else u.number end order by u.n) into given
            from (
                select q.n, q.district_id, q.series, q.number, q.counts, row_number() over (partition by q.district_id, q.series, q.counts order by q.n) as nth
                from (
                    select x.n, a_district[x.n] as district_id, a_series[x.n] as series, case when o.opens then a_number[x.n] else 0 end as number,
                        o.opens and a_series[x.n] <> '' and a_number[x.n] = 0 as counts
                    from (select generate_series(lo, hi) as n) x
                    cross join lateral (select a_expect[x.n] = 0 and kinds[x.n - lo + 1] = 1 as opens) o) q) u
            left join lateral (
                select k.number from numbers k where k.district_id = u.district_id and k.series = u.series and u.counts order by k.number desc limit 1) k on true;
            insert into numbers (district_id, series, number, case_id)
            select a_district[x.n], a_series[x.n], given[x.n - lo + 1], a_case[x.n]
            from (select generate_series(lo, hi) as n) x where a_number[x.n] < given[x.n - lo + 1];
            insert into cases (district_id, case_id, seq, at, outcome, unit, officer, follows, wake_at, sweep_at, doc, series, number)
            select q.district_id, q.case_id, q.seq, q.at, q.outcome, q.unit, q.officer,
                q.follows, q.wake, case when q.wake is not null then greatest(q.wake, q.at) end, q.doc, a_series[q.n], given[q.n - lo + 1]
            from (
                select generate_subscripts(a_district, 1) as n, unnest(a_district) as district_id, unnest(a_case) as case_id,
                    unnest(a_expect) as expect, unnest(a_seq) as seq, unnest(a_at) as at,
                    unnest(a_outcome) as outcome, unnest(a_unit) as unit, unnest(a_officer) as officer,
                    unnest(a_follows) as follows, unnest(a_wake) as wake, unnest(a_doc) as doc) q
            where q.n between lo and hi and q.expect = 0 and kinds[q.n - lo + 1] = 1;
        end if;

        if wins > 0 then
            with m as (
                update cases c set
                    seq = q.seq, at = q.at, outcome = q.outcome,
                    unit = q.unit, officer = q.officer, follows = q.follows, wake_at = q.wake,
                    sweep_at = case when c.sweep_at > q.at then least(c.sweep_at, q.sweep) else q.sweep end, doc = q.doc
                from (
                    select u.n, u.expect, u.seq, u.at, u.outcome, u.unit, u.officer,
                        u.follows, u.wake, case when u.wake is not null then greatest(u.wake, u.at) end as sweep, u.doc
                    from (
                        select generate_subscripts(a_district, 1) as n,
                            unnest(a_expect) as expect, unnest(a_seq) as seq, unnest(a_at) as at,
                            unnest(a_outcome) as outcome, unnest(a_unit) as unit, unnest(a_officer) as officer,
                            unnest(a_follows) as follows, unnest(a_wake) as wake, unnest(a_doc) as doc
                        where wins > opens) u
                    where u.n between lo and hi and kinds[u.n - lo + 1] = 1) q
                where c.ctid = places[q.n - lo + 1] and c.seq = q.expect
                returning q.n),
            j as (
                insert into journal (district_id, case_id, seq, position, command_id, hash, bytes)
                select a_district[e.change], a_case[e.change], e.seq, positions[e.change - lo + 1] + e.seq - a_expect[e.change] - 1,
                    e.command_id, e.hash, e.bytes
                from (
                    select unnest(e_change) as change, unnest(e_seq) as seq, unnest(e_command) as command_id, unnest(e_hash) as hash,
                        unnest(e_bytes) as bytes) e
                where e.change between lo and hi and kinds[e.change - lo + 1] = 1),
            p as (
                insert into private (district_id, case_id, seq, name, salt, value)
                select a_district[v.change], a_case[v.change], v.seq, v.name, v.salt, v.value
                from (
                    select unnest(p_change) as change, unnest(p_seq) as seq, unnest(p_name) as name, unnest(p_salt) as salt,
                        unnest(p_value) as value) v
                where v.change between lo and hi and kinds[v.change - lo + 1] = 1),
            t as (
                select u.district_id, u.home, max(u.position + u.length - 1) as top, max(u.at) as at
                from (
                    select a_district[x.n] as district_id, homes[x.n - lo + 1] as home, positions[x.n - lo + 1] as position,
                        a_seq[x.n] - a_expect[x.n] as length, a_at[x.n] as at
                    from (select generate_series(lo, hi) as n) x
                    where kinds[x.n - lo + 1] = 1) u
                group by u.district_id, u.home),
            g as (
                update district d set log_size = t.top, last_at = greatest(d.last_at, t.at) from t where d.ctid = t.home),
            v as (
                update clock c set now = s.at from (select max(t.at) as at from t) s where c.one = 1 and (c.now is null or c.now < s.at))
            select count(m.n) into moved from m;
            if moved <> wins - opens then
                raise exception '% of % cases stand where they were just seen', moved, wins - opens using errcode = 'MC002';
            end if;
        end if;
        o_kind := o_kind || kinds;
        o_seq := o_seq || seqs;
        o_position := o_position || positions;
        o_register := o_register || registers;
        o_number := o_number || given;
        lo := hi + 1;
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
create function motcua.lock_v1(a_district bigint[]) returns void
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
    perform 1 from district d where d.district_id = any (a_district) order by d.district_id for no key update;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- o_kind: 1 appended, 2 the register ends at o_size instead of a_expect, 3 a record is older than
-- o_at, 4 the id belongs to another district.
create function motcua.append_v1(
    a_district bigint, a_name text, a_expect bigint, a_at timestamptz[], a_kind text[], a_hash bytea[], a_bytes bytea[]
) returns table (o_kind integer, o_size bigint, o_at timestamptz)
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    d record;
    back timestamptz; -- the instant before the first record that goes back in time
begin
    select k.name, k.register_size, k.last_at into d from district k where k.district_id = a_district for no key update;
    if not found and a_expect > 0 then
        return query select 2, 0::bigint, null::timestamptz;
        return;
    end if;
    select a_at[u.n - 1] into back
    from unnest(a_at) with ordinality u (at, n) where u.n > 1 and u.at < a_at[u.n - 1] order by u.n limit 1;
    if d is null and back is null then
        insert into district (district_id, name) values (a_district, a_name) on conflict do nothing;
        select k.name, k.register_size, k.last_at into d from district k where k.district_id = a_district for no key update;
    end if;
    if d.name <> a_name then
        return query select 4, 0::bigint, null::timestamptz;
    elsif d.register_size <> a_expect then
        return query select 2, d.register_size, null::timestamptz;
    elsif a_at[1] < d.last_at then
        return query select 3, 0::bigint, d.last_at;
    elsif back is not null then
        return query select 3, 0::bigint, back;
    else
        insert into register (district_id, position, at, kind, hash, bytes)
        select a_district, a_expect + u.n, u.at, u.kind, u.hash, u.bytes
        from unnest(a_at, a_kind, a_hash, a_bytes) with ordinality u (at, kind, hash, bytes, n);
        back := a_at[cardinality(a_at)];
        update district k set register_size = a_expect + cardinality(a_at), last_at = back
        where k.district_id = a_district;
        update clock c set now = back where c.one = 1 and (c.now is null or c.now < back);
        return query select 1, a_expect + cardinality(a_at), back;
    end if;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- 1 moved, 2 not at a_from, 4 unknown district.
create function motcua.cursor_v1(a_district bigint, a_reader text, a_from bigint, a_to bigint) returns integer
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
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
-- Writes summaries, updates their tally, and moves a cursor unless a_from equals a_to. It returns
-- what cursor_v1 does, and writes nothing unless that is 1.
create function motcua.summarise_v1(a_district bigint, a_reader text, a_from bigint, a_to bigint,
    s_case uuid[], s_seq bigint[], s_edition bigint[], s_again timestamptz[], s_procedure text[], s_state text[], s_outcome text[],
    s_unit text[], s_officer text[], s_month text[], s_due timestamptz[], s_late timestamptz[],
    s_settled timestamptz[], s_settled_late boolean[], s_found text[],
    s_opened timestamptz[], s_changed timestamptz[], s_asked text[]) returns integer
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    moved integer := 1;
begin
    if a_from <> a_to then
        moved := cursor_v1(a_district, a_reader, a_from, a_to);
    else
        perform 1 from district d where d.district_id = a_district for no key update;
        moved := case when found then 1 else 4 end;
    end if;
    if moved = 1 then
        with old as ( -- as it was before this statement
            select s.case_id, s.procedure, s.month, s.unit, s.outcome, s.found, s.settled_at, s.late
            from summary s where s.district_id = a_district and s.case_id = any (s_case)),
        kept as (
            insert into summary as s (district_id, case_id, seq, edition, again_at, procedure, state, outcome, unit, officer, month,
                due_at, late_at, settled_at, late, found, opened_at, changed_at, asked)
            select a_district, unnest(s_case), unnest(s_seq), unnest(s_edition), unnest(s_again),
                unnest(s_procedure), unnest(s_state), unnest(s_outcome), unnest(s_unit), unnest(s_officer), unnest(s_month),
                unnest(s_due), unnest(s_late), unnest(s_settled), unnest(s_settled_late), unnest(s_found),
                unnest(s_opened), unnest(s_changed), unnest(s_asked)
            on conflict (district_id, case_id) do update set seq = excluded.seq, edition = excluded.edition, again_at = excluded.again_at,
                procedure = excluded.procedure, state = excluded.state, outcome = excluded.outcome,
                unit = excluded.unit, officer = excluded.officer, month = excluded.month,
                due_at = excluded.due_at, late_at = excluded.late_at,
                settled_at = excluded.settled_at, late = excluded.late, found = excluded.found,
                opened_at = excluded.opened_at, changed_at = excluded.changed_at, asked = excluded.asked
            where s.seq <= excluded.seq
            returning s.case_id, s.procedure, s.month, s.unit, s.outcome, s.found, s.settled_at, s.late),
        change as (
            select k.procedure, k.month, k.unit, k.outcome, k.found, 1 as cases,
                (k.settled_at is not null)::integer as settled, k.late::integer as late from kept k
            union all
            select o.procedure, o.month, o.unit, o.outcome, o.found, -1, -(o.settled_at is not null)::integer, -o.late::integer
            from old o where o.case_id in (select k.case_id from kept k))
        insert into tally as t (district_id, grouping_id, procedure, month, unit, outcome, found, cases, settled, late)
        select a_district, g.id, case when g.procedure then c.procedure else '' end, case when g.month then c.month else '' end,
            case when g.unit then c.unit else '' end, c.outcome, case when g.found then c.found else '' end, sum(c.cases), sum(c.settled), sum(c.late)
        from change c
        cross join (values (0, false, false, false, true), (1, true, false, false, false), (2, true, true, true, true))
            g (id, procedure, month, unit, found)
        group by 1, 2, 3, 4, 5, 6, 7 having (sum(c.cases), sum(c.settled), sum(c.late)) <> (0, 0, 0)
        on conflict on constraint tally_pkey do update set
            cases = t.cases + excluded.cases, settled = t.settled + excluded.settled, late = t.late + excluded.late;
    end if;
    return moved;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Returns the fence, 0 while another owner holds the lease, or -1 for an unknown district. a_life
-- is in microseconds, by this server's clock.
create function motcua.lease_v1(a_district bigint, a_owner uuid, a_life bigint) returns bigint
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    d record;
    now timestamptz;
begin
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
create function motcua.sweep_v1(a_district bigint, a_case uuid[], a_seq bigint[]) returns void
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp
set plan_cache_mode = force_generic_plan
set enable_seqscan = off
set enable_hashjoin = off
set enable_mergejoin = off
set enable_memoize = off
set jit = off
as $$
begin
    perform 1 from district d where d.district_id = a_district for no key update;
    update cases c set sweep_at = case when c.wake_at is not null then greatest(c.wake_at, c.at) end
    from (
        select x.place from unnest(a_case, a_seq) u (case_id, seq)
        cross join lateral (
            select k.ctid as place from cases k where k.district_id = a_district and k.case_id = u.case_id and k.seq = u.seq limit 1) x) q
    where c.ctid = q.place;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Removes the named values, or all if no name is given, and returns their number.
create function motcua.erase_v1(a_district bigint, a_case uuid, a_name text[]) returns bigint
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    erased bigint;
begin
    perform 1 from district d where d.district_id = a_district for no key update;
    delete from private p where p.district_id = a_district and p.case_id = a_case
        and p.name >= '@find' and p.name < '@finf' and (cardinality(a_name) = 0 or substr(p.name, 7) = any (a_name));
    delete from private p where p.district_id = a_district and p.case_id = a_case
        and (cardinality(a_name) = 0 or p.name = any (a_name));
    get diagnostics erased = row_count;
    return erased;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Sets a district's secret: 1 done, 2 it has entries, 4 unknown district.
create function motcua.adopt_v1(a_district bigint, a_secret bytea) returns integer
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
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
-- Writes or replaces notes; a null value erases. Rows are written in sorted order, so that two
-- callers do not deadlock.
create function motcua.note_v1(a_district bigint, a_called text, a_kind text[], a_name text[], a_value bytea[]) returns void
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
    delete from note n using unnest(a_kind, a_name, a_value) u (kind, name, value)
    where n.district_id = a_district and n.kind = u.kind and n.name = u.name and u.value is null;
    insert into note (district_id, district, kind, name, value)
    select a_district, a_called, u.kind, u.name, u.value from unnest(a_kind, a_name, a_value) u (kind, name, value)
    where u.value is not null order by u.kind, u.name
    on conflict (district_id, kind, name) do update set value = excluded.value;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Stores definitions. Returns false and stores none if a procedure and version exists with another
-- identity.
create function motcua.define_v1(a_procedure text[], a_version text[], a_identity bytea[], a_wording bytea[], a_source bytea[]) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    last bigint;
begin
    select c.size into strict last from catalogue c where c.one = 1 for no key update;
    perform 1 from definition d join unnest(a_procedure, a_version, a_identity) as a (procedure, version, identity)
        on d.procedure = a.procedure and d.version = a.version and d.identity <> a.identity;
    if found then
        return false;
    end if;
    for i in 1 .. cardinality(a_procedure) loop
        insert into definition (number, procedure, version, identity, wording, source)
        values (last + 1, a_procedure[i], a_version[i], a_identity[i], a_wording[i], a_source[i]) on conflict (identity, wording) do nothing;
        if found then
            last := last + 1;
        end if;
    end loop;
    update catalogue c set size = last where c.one = 1;
    return true;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Moves a virtual clock forward. Returns false if the clock is real.
create function motcua.advance_v1(a_to timestamptz) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
    update clock c set now = a_to where c.one = 1 and (c.now is null or c.now < a_to);
    return exists (select from clock c where c.one = 1);
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Gives a database a virtual clock. Returns false if it already has districts on a real clock.
create function motcua.virtual_v1() returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
begin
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
create function motcua.health_v1() returns table (o_what text, o_since timestamptz, o_holds text, o_now timestamptz, o_seen boolean)
language sql volatile security definer set search_path = pg_catalog, pg_temp as $$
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
create function motcua.server_v1() returns table (o_name text, o_value text)
language sql volatile security definer set search_path = pg_catalog, pg_temp as $$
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
create function motcua.record_server_v1(a_system text, a_timeline text, a_lossless boolean) returns boolean
language sql volatile security definer set search_path = pg_catalog, motcua, pg_temp as $$
    insert into server (one, system, timeline, lossless, at) values (1, a_system, a_timeline, a_lossless, clock_timestamp())
    on conflict (one) do update set system = excluded.system, timeline = excluded.timeline, lossless = excluded.lossless, at = excluded.at
    returning true
$$;
-- +goose StatementEnd

revoke all on all functions in schema motcua from public;
grant execute on all functions in schema motcua to motcua_app;
