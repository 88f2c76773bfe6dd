-- Removes the external cases of 0.4.0. The store applies this only if there are none, or the operator has confirmed it.
-- The registers keep their records on the lists. Release 0.4.0 would take the lists for lost, so it is not allowed.
-- It also gives the summaries a column for work lists, which is filled when they are computed again,
-- and lets an erasure spare later values.

-- +goose Up
-- The functions come first, because Citus refuses to change one after a statement that ran on several shards at once.
drop function motcua.summarise_v1;
drop function motcua.erase_v1;

-- +goose StatementBegin
-- This is summarise_v1 with the column outline.
create function motcua.summarise_v2(a_district bigint, a_reader text, a_from bigint, a_to bigint,
    s_case uuid[], s_seq bigint[], s_edition bigint[], s_again timestamptz[], s_procedure text[], s_state text[], s_outcome text[],
    s_unit text[], s_officer text[], s_month text[], s_due timestamptz[], s_late timestamptz[],
    s_settled timestamptz[], s_settled_late boolean[], s_found text[],
    s_opened timestamptz[], s_changed timestamptz[], s_asked text[],
    s_received timestamptz[], s_figures text[], s_counts_in text[], s_counted timestamptz[], s_outline text[]) returns integer
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    moved integer := 1;
    -- The figures that enter the totals, with the sign 1, and those that leave them, with -1.
    f_sign integer[];
    f_month text[];
    f_procedure text[];
    f_figures text[];
    revised text[];
begin
    if a_from <> a_to then
        moved := cursor_v1(a_district, a_reader, a_from, a_to);
    else
        perform 1 from district d where d.district_id = a_district for no key update;
        moved := case when found then 1 else 4 end;
    end if;
    if moved = 1 then
        with old as materialized (
            select s.case_id, s.seq, s.counts_in, s.procedure, s.figures
            from summary s where s.district_id = a_district and s.case_id = any (s_case)),
        written as (
            select n.case_id, n.counts_in, n.procedure, n.figures
            from (select unnest(s_case) as case_id, unnest(s_seq) as seq, unnest(s_counts_in) as counts_in,
                unnest(s_procedure) as procedure, unnest(s_figures) as figures) n
            left join old o using (case_id) where o.seq is null or o.seq <= n.seq)
        select array_agg(f.sign), array_agg(f.counts_in), array_agg(f.procedure), array_agg(f.figures)
        into f_sign, f_month, f_procedure, f_figures
        from (select 1 as sign, w.counts_in, w.procedure, w.figures from written w
            union all
            select -1, o.counts_in, o.procedure, o.figures from old o where o.case_id in (select w.case_id from written w)) f
        where f.figures <> '';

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

        with old as materialized ( -- as it was before this statement, also where Citus runs the parts one by one
            select s.case_id, s.procedure, s.month, s.unit, s.outcome, s.found, s.settled_at, s.late
            from summary s where s.district_id = a_district and s.case_id = any (s_case)),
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
-- Removes the named values, or all if no name is given, of the entries up to a_through. Returns their number.
create function motcua.erase_v2(a_district bigint, a_case uuid, a_through bigint, a_name text[]) returns bigint
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    erased bigint;
begin
    perform 1 from district d where d.district_id = a_district for no key update;
    delete from private p where p.district_id = a_district and p.case_id = a_case and p.seq <= a_through
        and p.name >= '@find' and p.name < '@finf' and (cardinality(a_name) = 0 or substr(p.name, 7) = any (a_name));
    delete from private p where p.district_id = a_district and p.case_id = a_case and p.seq <= a_through
        and (cardinality(a_name) = 0 or p.name = any (a_name));
    get diagnostics erased = row_count;
    return erased;
end
$$;
-- +goose StatementEnd

revoke all on function motcua.summarise_v2, motcua.erase_v2 from public;
grant execute on function motcua.summarise_v2, motcua.erase_v2 to motcua_app;

alter table motcua.summary add column outline text not null default '';

delete from motcua.item where kind = 'list';

insert into motcua.compatibility (version, oldest) values (2, 2);
