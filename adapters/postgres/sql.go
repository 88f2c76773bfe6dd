package postgres

import "github.com/motcua/motcua/adapters/internal/sqlstore"

// The statements of this store, apart from the shared ones and the migrations. $1 is the district
// wherever there is one. Tests check that every statement filters by district first, unless its
// table has none, and uses an index.
const (
	sqlFacts = `select name, current_setting(name) from unnest(array['server_version_num', 'fsync', 'full_page_writes',
			'synchronous_commit', 'synchronous_standby_names', 'default_transaction_isolation', 'default_transaction_read_only',
			'TimeZone', 'server_encoding', 'max_prepared_transactions', 'autovacuum', 'track_counts', 'wal_compression']) name
		union all select name, extract(epoch from current_setting(name)::interval)::int::text
			from unnest(array['autovacuum_naptime', 'checkpoint_timeout']) name
		union all select 'max_wal_size', (pg_size_bytes(current_setting('max_wal_size')) >> 20)::text
		union all select 'pg_is_in_recovery', pg_is_in_recovery()::text
		union all select 'superuser', rolsuper::text from pg_roles where rolname = current_user
		union all select 'bypassrls', rolbypassrls::text from pg_roles where rolname = current_user
		union all select 'citus', exists (select from pg_extension where extname = 'citus')::text
		union all select 'synchronous_commit of a role', coalesce((select min(substr(c, 20)) from pg_db_role_setting s, unnest(s.setconfig) c
			where s.setdatabase in (0, (select oid from pg_database where datname = current_database()))
			and s.setrole in (0, (select oid from pg_roles where rolname = current_user), (select oid from pg_roles where rolname = session_user))
			and c like 'synchronous_commit=%' and substr(c, 20) in ('off', 'local')), 'on')
		union all select 'planner settings of a role', coalesce((select string_agg(c, ', ') from pg_db_role_setting s, unnest(s.setconfig) c
			where s.setdatabase in (0, (select oid from pg_database where datname = current_database()))
			and s.setrole in (0, (select oid from pg_roles where rolname = current_user), (select oid from pg_roles where rolname = session_user))
			and (c like 'plan_cache_mode=%' or c like 'enable\_%')), 'none')
		union all select 'settings of ' || t, (select string_agg(o, ', ' order by o) from pg_class, unnest(reloptions) o where oid = to_regclass(t))
			from unnest(array['motcua.cases', 'motcua.journal', 'motcua.district']) t
		union all select fact, value from pg_class, lateral (values ('owner of the tables', pg_has_role(relowner, 'usage')::text),
				('UPDATE, journal', case when has_any_column_privilege(oid, 'update') then 'allowed' else 'denied' end),
				('DELETE, journal', case when has_table_privilege(oid, 'delete') then 'allowed' else 'denied' end)) v (fact, value)
			where oid = to_regclass('motcua.journal')
		union all select 'clock', (extract(epoch from clock_timestamp()) * 1000000)::bigint::text`

	sqlServer         = `select o_name as name, o_value as value from motcua.server_v1()`
	sqlRecordedServer = `select system, timeline, lossless, at from motcua.server where one = 1`
	sqlRecordServer   = `select motcua.record_server_v1($1, $2, $3)`

	sqlSchema = `select pg_has_role(nspowner, 'usage') as owner, to_regclass('motcua.goose_db_version') is not null as begun,
			exists (select from pg_class c where c.relnamespace = n.oid) as used
		from pg_namespace n where nspname = 'motcua'`
	sqlMayCreate = `select has_database_privilege(current_database(), 'create')`
	sqlNewSchema = `create schema if not exists motcua`
	sqlVersion   = `select coalesce(max(version_id), 0) as steps, coalesce(obj_description('motcua'::regnamespace, 'pg_namespace'), '') as edition
		from motcua.goose_db_version where is_applied`
	sqlRole   = `set role motcua_app`
	sqlHealth = `select o_what, o_since, o_holds, o_now, o_seen from motcua.health_v1()`
	sqlWall   = `select clock_timestamp()`
	// Both addresses are null on a Unix socket.
	sqlIsElsewhere = `select coalesce(inet_server_addr() <> inet_client_addr() and not inet_client_addr() << '127.0.0.0/8', false)`

	sqlAppend = `select o_kind, o_size, o_at from motcua.append_v1($1, $2, $3, $4, $5, $6, $7)`

	sqlSomeDistricts = `select name, log_size, register_size, last_at from motcua.district
		where district_id = any (translate($1, '[]', '{}')::bigint[])`
	sqlSomeCursors = `select name, reader, position from motcua.reader join motcua.district using (district_id)
		where district_id = any (translate($1, '[]', '{}')::bigint[])`

	sqlCase = `select ` + sqlstore.CaseColumns + `
		from motcua.cases where district_id = $1 and case_id = $2`
	sqlRows = `select u.n, c.case_id, c.seq, c.at, c.outcome, c.unit, c.officer, c.follows, c.wake_at, c.doc, c.series, c.number
		from unnest($1::bigint[], $2::uuid[]) with ordinality u (district_id, case_id, n) cross join lateral (
			select k.case_id, k.seq, k.at, k.outcome, k.unit, k.officer, k.follows, k.wake_at, k.doc, k.series, k.number
			from motcua.cases k where k.district_id = u.district_id and k.case_id = u.case_id limit 1) c`
	sqlCasesByNumberEnd = `select case_id from motcua.numbers where district_id = $1
		and lpad(number::text, 4, '0') = $2 and right(series, length($3)) = $3 order by series desc limit $4`

	sqlNextSweep = `select u.n, c.sweep_at
		from unnest($1::bigint[], $2::timestamptz[], $3::uuid[]) with ordinality u (district_id, after_at, after_id, n)
		cross join lateral (
			select k.sweep_at from motcua.cases k where k.district_id = u.district_id and k.sweep_at >= u.after_at
				and (k.sweep_at, k.case_id) > (u.after_at, u.after_id)
			order by k.sweep_at, k.case_id limit 1) c`
	sqlMoveSweep = `select motcua.sweep_v1($1, $2, $3)`

	sqlCommit = `select o_kind, o_seq, o_position, o_register, o_number
		from motcua.commit_v1($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19,
			$20, $21, $22, $23, $24, $25, $26, $27, $28)`
	sqlReplays = `select u.n, j.case_id, j.seq, j.position, j.command_id, j.hash, j.bytes
		from unnest($1::bigint[], $2::uuid[]) with ordinality u (district_id, command_id, n) cross join lateral (
			select k.case_id, k.seq, k.position, k.command_id, k.hash, k.bytes
			from motcua.journal k where k.district_id = u.district_id and k.command_id = u.command_id limit 1) j`
	sqlLock              = `select motcua.lock_v1($1)`
	sqlSavepoint         = `savepoint one`
	sqlRollbackSavepoint = `rollback to savepoint one`
	sqlReleaseSavepoint  = `release savepoint one`
	sqlSetSecret         = `select motcua.adopt_v1($1, $2)`
	sqlErase             = `select motcua.erase_v1($1, $2, $3)`
	sqlPutNotes          = `select motcua.note_v1($1, $2, $3, $4, $5)`
	sqlSetCursor         = `select motcua.cursor_v1($1, $2, $3, $4)`
	sqlLease             = `select motcua.lease_v1($1, $2, $3)`

	sqlSummarise = `select motcua.summarise_v1($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16,
		$17, $18, $19, $20, $21, $22)`
	// Summaries of the cases that match search terms; sqlstore substitutes other orders for
	// opened_at. The matching cases are collected first, and then the index of the order is scanned
	// until the page is full. If too many values match, they are not collected: each case is tested
	// in turn, and the page soon fills. A subquery under "or" never becomes a join, so estimates
	// cannot change this plan.
	sqlSearchSummaries = `with sought as materialized (select case_id from (
			select case_id from motcua.private
			where district_id = $1 and name >= '@find' and name < '@finf' and value >= $18 and value < $19
			union all
			select case_id from motcua.private
			where district_id = $1 and name >= '@find' and name < '@finf' and value >= $20 and value < $21) h
			limit least($4 << 9, 10000) + 1)
		select ` + sqlstore.SummaryColumns + `
		from motcua.summary o where district_id = $1 and (o.opened_at, o.case_id) > ($2, $3)
		and (o.case_id in (select case_id from motcua.numbers
				where district_id = $1 and lpad(number::text, 4, '0') = $22 and right(series, length($23)) = $23)
			or case when (select count(1) from sought) <= least($4 << 9, 10000) then o.case_id in (select case_id from sought)
				else (select true from motcua.private p where p.district_id = $1 and p.case_id = o.case_id
					and p.name >= '@find' and p.name < '@finf'
					and (p.value >= $18 and p.value < $19 or p.value >= $20 and p.value < $21) limit 1) end)
		and ($5 = '' or officer = $5) and ($6 = 0 or (outcome <> '') = ($6 = 2)) and ($7 = '' or unit = $7) and ($8 = '' or procedure = $8)
		and ($9 = '' or state = $9) and ($10 = '' or outcome = $10) and ($11::timestamptz is null or late_at < $11)
		and due_at >= $12 and due_at < $13 and opened_at >= $14 and opened_at < $15 and changed_at >= $16 and changed_at < $17
		order by o.opened_at, o.case_id limit $4`
	// A prefix that selects the open cases first. The planner assumes that they are spread evenly,
	// and would otherwise read all ended cases before reaching the first open one.
	sqlOpenCasesFirst = `with summary as materialized (select ` + sqlstore.SummaryColumns + `
		from motcua.summary where district_id = $1 and outcome = '') `
	sqlAwaitingAnswer = `select case_id, asked from motcua.summary where district_id = $1 and asked <> ''`
	sqlCount          = `select district_id, procedure, month, unit, outcome, found, sum(cases)::bigint as cases, sum(late)::bigint as late,
			sum(settled)::bigint as settled, sum(settledlate)::bigint as settledlate, min(late_at) as late_at from (
			select district_id, case when $4 then procedure else '' end as procedure, case when $5 then month else '' end as month,
				case when $6 then unit else '' end as unit, outcome, case when $7 then found else '' end as found,
				cases, 0 as late, settled, late as settledlate, null::timestamptz as late_at
			from motcua.tally where district_id = any (translate($1, '[]', '{}')::bigint[]) and grouping_id = $3 and cases > 0
			union all
			select district_id, case when $4 then procedure else '' end, case when $5 then month else '' end,
				case when $6 then unit else '' end, outcome, case when $7 then found else '' end, 0, 1, 0, 0, late_at
			from motcua.summary where district_id = any (translate($1, '[]', '{}')::bigint[]) and outcome = '' and late_at < $2) q
		group by district_id, procedure, month, unit, outcome, found`

	sqlDefine = `select motcua.define_v1($1, $2, $3, $4, $5)`

	sqlAdvance = `select motcua.advance_v1($1)`
	sqlVirtual = `select motcua.virtual_v1()`

	// The statements of Check. sqlStray skips from one district id to the next instead of reading
	// every key; its format arguments are the table, the case id, the seq and the order.
	sqlStray = `with recursive t (id) as (
			(select k.district_id from motcua.%[1]s k order by k.district_id limit 1) union all
			select (select k.district_id from motcua.%[1]s k where k.district_id > t.id order by k.district_id limit 1) from t where t.id is not null)
		select x.case_id, x.seq from t cross join lateral (
			select %[2]s as case_id, %[3]s as seq from motcua.%[1]s k where k.district_id = t.id order by %[4]s limit 1) x
		where not exists (select from motcua.district d where d.district_id = t.id) order by t.id limit 1`
	sqlCheckDistricts = `select d.district_id, d.name, case
			when exists (select from motcua.reader r where r.district_id = d.district_id and r.reader not like 'renewal-%'
				and r.position not between 1 and greatest(d.log_size, d.register_size))
				then 'reader.position'
			when d.fence < 0 or (d.fence > 0) <> (d.lease_owner is not null) or (d.fence > 0) <> (d.lease_until is not null)
				then 'district.lease_owner'
			else '' end as wrong
		from motcua.district d order by d.district_id`
	sqlKeysOfCases = `select case_id, seq, case
			when wake_at is not null and not coalesce(sweep_at <= greatest(wake_at, at), false) then 'cases.sweep_at'
			else '' end as wrong
		from motcua.cases c where district_id = $1 and case_id > $3 order by case_id limit $2`
	sqlKeysOfPrivate = `select case_id, seq, name, case when not exists (select from motcua.journal j
				where j.district_id = p.district_id and j.case_id = p.case_id and j.seq = p.seq limit 1)
			then 'private.seq' else '' end as wrong
		from motcua.private p where district_id = $1 and (case_id, seq, name) > ($3, $4, $5) order by case_id, seq, name limit $2`
	sqlKeysOfNumbers = `select case_id, series as name, number, case when not exists (select from motcua.cases c
				where c.district_id = n.district_id and c.case_id = n.case_id and c.series = n.series and c.number = n.number limit 1)
			then 'numbers.number' else '' end as wrong
		from motcua.numbers n where district_id = $1 and (series, number) > ($3, $4) order by series, number limit $2`
	sqlCheckDefinitions = `select abs(c.size - d.most) + abs(c.size - d.number) + case when d.least = 1 then 0 else d.number end
		from (select coalesce(sum(size), -1)::bigint as size from motcua.catalogue) c,
			(select coalesce(max(number), 0) as most, coalesce(min(number), 0) as least, count(number) as number from motcua.definition) d`
)
