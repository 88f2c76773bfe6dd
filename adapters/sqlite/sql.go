package sqlite

import (
	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// The SQL statements that are specific to SQLite. Statements that are shared with PostgreSQL are in package sqlstore.
// In a statement about one district, parameter ?1 identifies the district. Tests check that every statement uses an
// index, and filters by district first if its table has a district column.
const (
	sqlAllDistricts = `select name, log_size, register_size, last_at,
			coalesce((select position from reader r where r.district_id = d.district_id and reader = '` + store.DeliveryCursor + `'), 0) as delivered,
			coalesce((select position from reader r where r.district_id = d.district_id and reader = '` + store.SummaryCursor + `'), 0) as summarised,
			coalesce((select position from reader r where r.district_id = d.district_id and reader = '` + store.CorrectionCursor + `'), 0) as corrected,
			coalesce((select position from reader r where r.district_id = d.district_id and reader = '` + store.RenewalCursor + `'), 0) as renewed,
			(select sweep_at from cases c where c.district_id = d.district_id and sweep_at is not null order by sweep_at limit 1) as sweep_at,
			coalesce((select edition from summary s where s.district_id = d.district_id order by edition limit 1), 0) as edition,
			(select again_at from summary s where s.district_id = d.district_id order by edition, again_at limit 1) as again_at,
			exists (select 1 from item i where i.district_id = d.district_id and kind = '` + store.DeferredChildKind + `') as has_deferred
		from district d`
	sqlOneDistrict   = sqlAllDistricts + ` where district_id = ?1`
	sqlSomeDistricts = sqlAllDistricts + ` where district_id in (select value from json_each(?1))`
	sqlSomeCursors   = `select name, reader, position from reader join district using (district_id)
		where district_id in (select value from json_each(?1))`

	sqlTables     = `select name from sqlite_schema where type = 'table' order by name`
	sqlVersion    = `select coalesce(max(version), 0) from compatibility where version > 0`
	sqlNewVersion = `insert into compatibility (version, oldest) values (?1, ?1) on conflict do nothing`

	// sqlSchema lists the schema's objects, except SQLite's internal tables. It normalises line endings, which depend
	// on the system on which motcua was built.
	sqlSchema = `select name, tbl_name, replace(coalesce(sql, ''), char(13, 10), char(10)) as definition from sqlite_schema
		where tbl_name not like 'sqlite%' order by name`

	sqlDistrict = `select district_id, name, log_size, register_size, last_at, epoch_at, fence, lease_owner, lease_until
		from district where name = ?1`
	sqlNewDistrict   = `insert into district (district_id, name) values (?1, ?2)`
	sqlGrowLog       = `update district set log_size = ?2, last_at = ?3 where district_id = ?1`
	sqlGrowConfigLog = `update district set register_size = ?2, last_at = ?3, epoch_at = ?4 where district_id = ?1`
	sqlTakeLease     = `update district set fence = ?2, lease_owner = ?3, lease_until = ?4 where district_id = ?1`

	sqlConfigLogAfter = `select at from register where district_id = ?1 and position > ?2 order by position limit 1`
	sqlNewConfigLog   = `insert into register (district_id, position, at, kind, hash, bytes) values (?1, ?2, ?3, ?4, ?5, ?6)`

	sqlSeq       = `select seq from cases where district_id = ?1 and case_id = ?2`
	sqlCasesByID = `select ` + sqlstore.CaseColumns + `
		from cases where district_id = ?1 and case_id in (select unhex(value) from json_each(?2))`
	sqlCasesByNumberEnd = `select case_id from numbers indexed by numbers_end
		where district_id = ?1 and number = ?2 and substr(series, length(series) - length(?3) + 1) = ?3 order by series desc limit ?4`
	sqlUpdateCase = `update cases set seq = ?3, at = ?4, outcome = ?5, follows = ?6, wake_at = ?7,
		sweep_at = case when sweep_at > ?4 then coalesce(min(sweep_at, ?8), sweep_at) else ?8 end
		where district_id = ?1 and case_id = ?2 and seq = ?9 and at = ?10`
	sqlNewCase = `insert into cases (district_id, case_id, seq, at, outcome, follows, wake_at, sweep_at, series, number)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10) on conflict do nothing`
	sqlLastNumber = `select number from numbers where district_id = ?1 and series = ?2 order by number desc limit 1`
	sqlNewNumber  = `insert into numbers (district_id, series, number, case_id) values (?1, ?2, ?3, ?4)`

	sqlMoveSweep = `update cases set sweep_at = max(wake_at, at) where district_id = ?1 and case_id = ?2 and seq = ?3`

	sqlNewEntry = `insert into journal (district_id, case_id, seq, position, command_id, hash, bytes)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7)`

	sqlNewPrivate        = `insert into private (district_id, case_id, seq, name, salt, value) values (?1, ?2, ?3, ?4, ?5, ?6)`
	sqlErase             = `delete from private where district_id = ?1 and case_id = ?2 and seq between ?3 and ?4`
	sqlSetSecret         = `update district set secret = ?2 where district_id = ?1 and log_size = 0`
	sqlEraseSearchValues = `delete from private where district_id = ?1 and case_id = ?2 and seq between ?3 and ?4
		and name >= '@find' and name < '@finf' and (?5 = '' or substr(name, 7) = ?5)`
	sqlEraseName = `delete from private where district_id = ?1 and case_id = ?2 and seq between ?3 and ?4 and name = ?5`

	sqlPutItem   = `insert into item (district_id, district, kind, name, value) values (?1, ?2, ?3, ?4, ?5)`
	sqlItemValue = `select value from item where district_id = ?1 and kind = ?2 and name = ?3`
	sqlSetItem   = sqlPutItem + ` on conflict do update set value = excluded.value`
	sqlEraseItem = `delete from item where district_id = ?1 and kind = ?2 and name = ?3`

	// sqlErasablePages selects the b-tree pages of the table "item" and its indexes. If ?1 is true, it also selects
	// those of the table "private".
	sqlErasablePages = `select p.pgno, p.data from sqlite_schema s cross join dbstat d cross join sqlite_dbpage p
		where (s.tbl_name = 'item' or ?1 and s.tbl_name = 'private') and d.name = s.name and d.pagetype <> 'overflow' and p.pgno = d.pageno`
	sqlSetPage = `update sqlite_dbpage set data = ?2 where pgno = ?1`

	sqlNewCursor = `insert into reader (district_id, reader, position) values (?1, ?2, ?3) on conflict do nothing`
	sqlSetCursor = `update reader set position = ?3 where district_id = ?1 and reader = ?2 and position = ?4`

	sqlSummarise = `insert into summary (district_id, case_id, seq, edition, again_at, procedure, state, outcome, unit, officer, month,
			due_at, late_at, settled_at, late, found, opened_at, changed_at, asked, received_at, figures, counts_in, counted_at, outline)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, ?21, ?22, ?23, ?24)
		on conflict (district_id, case_id) do update set seq = excluded.seq, edition = excluded.edition, again_at = excluded.again_at,
			procedure = excluded.procedure, state = excluded.state, outcome = excluded.outcome,
			unit = excluded.unit, officer = excluded.officer, month = excluded.month, due_at = excluded.due_at, late_at = excluded.late_at,
			settled_at = excluded.settled_at, late = excluded.late, found = excluded.found,
			opened_at = excluded.opened_at, changed_at = excluded.changed_at, asked = excluded.asked,
			received_at = excluded.received_at, figures = excluded.figures, counts_in = excluded.counts_in, counted_at = excluded.counted_at,
			outline = excluded.outline
		where seq <= excluded.seq`
	// sqlSearchSummaries selects one page of the summaries of cases that match search terms. It sorts by opened_at; for
	// another order, package sqlstore substitutes another column name in the text.
	//
	// Searchable values are the rows of the table "private" whose names begin with "@find". The statement first
	// collects the IDs of the cases with a matching value, as "sought". It then scans the summaries in sort order, and
	// keeps those cases until the page is full. If too many values match, it tests each case during the scan instead,
	// because the page then fills quickly. The alias o stands for the index that is scanned, and s for the full row.
	sqlSearchSummaries = `with sought as materialized (select case_id from (
			select case_id from private
			where district_id = ?1 and name >= '@find' and name < '@finf' and value >= ?20 and value < ?21
			union all
			select case_id from private
			where district_id = ?1 and name >= '@find' and name < '@finf' and value >= ?22 and value < ?23)
			limit min(?4 << 9, 10000) + 1)
		select s.case_id, s.seq, s.edition, s.again_at, s.procedure, s.state, s.outcome, s.unit, s.officer, s.month,
			s.opened_at, s.changed_at, s.due_at, s.late_at, s.settled_at, s.late, s.found, s.asked,
			s.received_at, s.figures, s.counts_in, s.counted_at, s.outline
		from summary o cross join summary s using (district_id, case_id) where o.district_id = ?1 and (o.opened_at, o.case_id) > (?2, ?3)
		and (o.case_id in (select case_id from numbers indexed by numbers_end
				where district_id = ?1 and number = ?24 and substr(series, length(series) - length(?25) + 1) = ?25)
			or case when (select count(1) from sought) <= min(?4 << 9, 10000) then o.case_id in (select case_id from sought)
				else exists (select 1 from private p where p.district_id = ?1 and p.case_id = o.case_id
					and p.name >= '@find' and p.name < '@finf'
					and (+p.value >= ?20 and +p.value < ?21 or +p.value >= ?22 and +p.value < ?23)) end)
		and (?5 = '' or s.officer = ?5) and (?6 = 0 or (s.outcome <> '') = (?6 = 2)) and (?7 = '' or s.unit = ?7)
		and (?8 = '' or s.procedure = ?8) and (?9 = '' or s.state = ?9) and (?10 = '' or s.outcome = ?10)
		and (?11 is null or s.late_at < ?11) and s.due_at >= ?12 and s.due_at < ?13
		and s.opened_at >= ?14 and s.opened_at < ?15 and s.changed_at >= ?16 and s.changed_at < ?17
		and s.received_at >= ?18 and s.received_at < ?19
		order by o.opened_at, o.case_id limit ?4`
	sqlAwaitingAnswer = `select case_id, asked from summary indexed by summary_asked where district_id = ?1 and asked <> '' and (outcome = '' or changed_at >= ?2)`
	sqlSummaryCount   = `select procedure, month, unit, outcome, found, 1 as cases, settled_at is not null as settled, late as settledlate,
			figures, counts_in
		from summary where district_id = ?1 and case_id = ?2`
	sqlTally = `insert into tally (district_id, grouping_id, procedure, month, unit, outcome, found, cases, settled, late)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)
		on conflict do update set cases = cases + excluded.cases, settled = settled + excluded.settled, late = late + excluded.late`
	sqlAddTotal = `insert into total (district_id, month, procedure, step, party, count, over, excused, refused, excess)
		values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)
		on conflict do update set count = count + excluded.count, over = total.over + excluded.over,
			excused = excused + excluded.excused, refused = refused + excluded.refused, excess = excess + excluded.excess`
	sqlRevise = `insert into revision (district_id, month, number) values (?1, ?2, 1) on conflict do update set number = number + 1`
	sqlCount  = `select district_id, procedure, month, unit, outcome, found, sum(cases) as cases, sum(late) as late,
			sum(settled) as settled, sum(settledlate) as settledlate, min(late_at) as late_at from (
			select district_id, case when ?4 then procedure else '' end as procedure, case when ?5 then month else '' end as month,
				case when ?6 then unit else '' end as unit, outcome, case when ?7 then found else '' end as found,
				cases, 0 as late, settled, late as settledlate, null as late_at
			from tally where district_id in (select value from json_each(?1)) and grouping_id = ?3 and cases > 0
			union all
			select district_id, case when ?4 then procedure else '' end, case when ?5 then month else '' end,
				case when ?6 then unit else '' end, outcome, case when ?7 then found else '' end, 0, 1, 0, 0, late_at
			from summary indexed by summary_late
			where district_id in (select value from json_each(?1)) and outcome = '' and late_at < ?2)
		group by district_id, procedure, month, unit, outcome, found`

	sqlNewDefinition = `insert into definition (procedure, version, rules_hash, texts_hash, source)
		values (?1, ?2, ?3, ?4, ?5)`
	sqlSameDefinition = `select count(texts_hash) from definition where rules_hash = ?1 and texts_hash = ?2`
	sqlSameVersion    = `select count(rules_hash) from definition where procedure = ?1 and version = ?2`

	// The sqlStray statements find inconsistent rows for [Store.Check]. They scan whole tables.
	sqlStrayConfigLog = `select x'' as case_id, position as seq from register
		where district_id not in (select district_id from district) order by district_id, position limit 1`
	sqlStrayCases = `select case_id, seq from cases
		where district_id not in (select district_id from district) order by district_id, case_id limit 1`
	sqlStrayJournal = `select case_id, seq from journal
		where district_id not in (select district_id from district) order by district_id, case_id, seq limit 1`
	sqlStrayPrivate = `select case_id, seq from private p where not exists (select 1 from journal j
		where j.district_id = p.district_id and j.case_id = p.case_id and j.seq = p.seq)
		or district_id not in (select district_id from district) order by district_id, case_id, seq limit 1`
	sqlStrayNumber = `select case_id, number as seq from numbers n where not exists (select 1 from cases c
		where c.district_id = n.district_id and c.case_id = n.case_id and c.series = n.series and c.number = n.number)
		order by district_id, series, number limit 1`
	sqlStrayDefinition = `select x'' as case_id, 0 as seq
		from (select max(number) - count(number) as missing, min(number) as least from definition) where missing <> 0 or least <> 1`

	sqlCopy       = `select at, audit from copy where one = 1`
	sqlMarkCopy   = `insert into copy (one, at, audit) values (1, ?1, ?2)`
	sqlUnmarkCopy = `delete from copy where one = 1`

	sqlNewClock     = `insert into clock (one) values (1) on conflict do nothing`
	sqlAdvanceClock = `update clock set now = ?1 where one = 1 and (now is null or now < ?1)`
)
