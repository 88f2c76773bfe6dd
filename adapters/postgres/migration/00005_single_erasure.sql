-- Lets an erasure spare the values of earlier entries, and lets a procedure version return to an earlier text.
--
-- It also stops release 0.7.0 from writing, because that release would finish the erasure of one note by erasing all
-- earlier notes. As in migration 4, the functions and the column of the fencing token get new names.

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
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v4$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v4\(', '_v5(', 'g');
        f.definition := regexp_replace(f.definition, '\mfencing_token\M', 'lease_token', 'g');
        execute f.definition;

        execute format('drop function %s', f.signature);
        execute format('create function motcua.%s returns %s language plpgsql security definer as %L',
            replace(f.signature, 'motcua.', ''), f.result, refusal);
    end loop;
end
$$;
-- +goose StatementEnd

drop function motcua.erase_v5;
drop function motcua.define_v5;

-- +goose StatementBegin
-- Removes the named values, or all if no name is given, of the entries a_first to a_last. Returns their number.
create function motcua.erase_v5(a_district bigint, a_case uuid, a_first bigint, a_last bigint, a_name text[]) returns bigint
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    erased bigint;
begin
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
-- Stores definitions, except those that repeat the latest text of their version. Returns false and stores none if a
-- procedure and version exists with another rules hash.
create function motcua.define_v5(a_procedure text[], a_version text[], a_rules_hash bytea[], a_texts_hash bytea[], a_source bytea[]) returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off as $$
declare
    last bigint;
    latest bytea;
begin
    select c.size into strict last from catalogue c where c.one = 1 for no key update;
    perform 1 from definition d join unnest(a_procedure, a_version, a_rules_hash) as a (procedure, version, rules_hash)
        on d.procedure = a.procedure and d.version = a.version and d.rules_hash <> a.rules_hash;
    if found then
        return false;
    end if;
    for i in 1 .. cardinality(a_procedure) loop
        select d.texts_hash into latest from definition d where d.rules_hash = a_rules_hash[i] order by d.number desc limit 1;
        if latest is distinct from a_texts_hash[i] then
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

alter table motcua.district rename column fencing_token to lease_token;

alter table motcua.definition drop constraint definition_pkey;
alter table motcua.definition add constraint definition_pkey primary key (rules_hash, number);
