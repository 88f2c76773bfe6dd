-- Stops release 0.8.0 from writing, even if it is running, because it would decide commands by rules edition 7.
-- As in migration 4, the functions and the column of the fencing token get new names.

-- +goose Up
-- The functions come first, because Citus refuses to change one after a statement that ran on several shards at once.
-- +goose StatementBegin
do $$
declare
    refusal constant text := $body$ begin
        raise 'a newer motcua has upgraded this database; stop this server, and install that release' using errcode = 'MC003';
    end $body$;
    f record;
begin
    for f in
        select oid::regprocedure::text as signature, pg_get_function_result(oid) as result, pg_get_functiondef(oid) as definition
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v5$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v5\(', '_v6(', 'g');
        f.definition := regexp_replace(f.definition, '\mlease_token\M', 'lease_number', 'g');
        execute f.definition;

        execute format('drop function %s', f.signature);
        execute format('create function motcua.%s returns %s language plpgsql security definer as %L',
            replace(f.signature, 'motcua.', ''), f.result, refusal);
    end loop;
end
$$;
-- +goose StatementEnd

drop function motcua.define_v6;

-- +goose StatementBegin
-- Stores the definitions of new versions. Returns false and stores none if a definition would change a stored version.
create function motcua.define_v6(a_procedure text[], a_version text[], a_rules_hash bytea[], a_texts_hash bytea[], a_source bytea[]) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    stored bigint;
    last bigint;
begin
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

revoke all on all functions in schema motcua from public;
grant execute on all functions in schema motcua to motcua_app;

alter table motcua.district rename column lease_token to lease_number;

-- Removes the values of confidential cases from the search index, where the time of a search revealed them. The records
-- of attached files stay. The series of a confidential case ends in "M-", and that of its child adds digits, dots and
-- perhaps an "R". A confidential child of an ordinary case is known only by the mark in its summary.
delete from motcua.private p
using motcua.cases c left join motcua.summary s on s.district_id = c.district_id and s.case_id = c.case_id
where p.district_id = c.district_id and p.case_id = c.case_id
    and (rtrim(c.series, '0123456789.R') like '%M-' or s.found like '!%')
    and p.name >= '@find' and p.name < '@finf' and substr(p.name, 6, 1) in ('>', '<', '=', '~', '^', '#');
