package sqlstore

// Column lists for the SELECT statements whose rows are scanned into [CaseRow], [JournalRow] and summaryRow.
const (
	CaseColumns    = `case_id, seq, at, outcome, follows, wake_at, series, number`
	JournalColumns = `case_id, seq, position, command_id, hash, bytes`
	SummaryColumns = `case_id, seq, edition, again_at, procedure, state, outcome, unit, officer, month,
		opened_at, changed_at, due_at, late_at, settled_at, late, found, asked,
		received_at, figures, counts_in, counted_at, outline`
)

// AmongCases is a SQL condition that selects the rows whose case_id is in the array parameter $2.
const AmongCases = `case_id = any ($2::uuid[])`

// AmongDistricts is a SQL condition that selects the rows whose district_id is in the array parameter $1.
const AmongDistricts = `district_id = any ($1::bigint[])`

// Fragments of the statements that have one form for a list of cases and another for a single case; see [Lookups]. Each
// load fragment must be followed by [AmongCases] or isTheCase.
const (
	isTheCase = `case_id = $2`

	loadCases = `select false as is_entry, ` + CaseColumns + `, 0 as position, null as command_id, null as hash, null as bytes
		from motcua.cases where district_id = $1 and `
	loadEntries = ` union all
		select true, case_id, seq, null, '', null, null, '', 0, position, command_id, hash, bytes
		from motcua.journal where district_id = $1 and `
	loadPrivate = `select case_id, seq, name, salt, value from motcua.private where district_id = $1 and `
)

// SQL statements that both stores use, in PostgreSQL syntax. The SQLite store rewrites them: it drops the schema name,
// replaces $1 with ?1, and substitutes its own forms of [AmongCases] and [AmongDistricts]. If a statement is about one
// district, $1 is the district's id. Each store's tests check that every statement uses an index.
const (
	SQLClock  = `select now from motcua.clock where one = 1`
	sqlSecret = `select secret from motcua.district where district_id = $1`

	SQLDirectory = `select name from motcua.district order by name`

	sqlConfigLogPage = `select position, at, kind, hash, bytes from motcua.register
		where district_id = $1 and position > $2 order by position limit $3`

	sqlCases = `select ` + CaseColumns + ` from motcua.cases where district_id = $1 and case_id > $2
		and ($4 = 0 or (outcome <> '') = ($4 = 2)) order by case_id limit $3`
	sqlDue = `select ` + CaseColumns + `, sweep_at from motcua.cases
		where district_id = $1 and (sweep_at, case_id) > ($2, $3) and sweep_at <= $4 order by sweep_at, case_id limit $5`
	sqlFollowers    = `select case_id from motcua.cases where district_id = $1 and follows = $2 order by case_id`
	sqlCaseByNumber = `select case_id from motcua.numbers where district_id = $1 and series = $2 and number = $3`

	sqlJournal = `select ` + JournalColumns + ` from motcua.journal
		where district_id = $1 and case_id = $2 and seq > $3 order by seq limit $4`
	sqlLog     = `select ` + JournalColumns + ` from motcua.journal where district_id = $1 and position > $2 order by position limit $3`
	SQLCommand = `select ` + JournalColumns + ` from motcua.journal where district_id = $1 and command_id = $2`

	// sqlLoad reads cases and their journals in one statement, so that both come from the same snapshot. It uses a
	// union, because a join would repeat the case's row for each entry.
	sqlLoad          = loadCases + AmongCases + loadEntries + AmongCases
	sqlLoadOne       = loadCases + isTheCase + loadEntries + isTheCase
	sqlPrivate       = loadPrivate + AmongCases
	sqlPrivateOfOne  = loadPrivate + isTheCase
	sqlSummaryOfMany = `select ` + SummaryColumns + ` from motcua.summary where district_id = $1 and ` + AmongCases
	sqlNumberedCases = `select case_id from motcua.cases c where district_id = $1 and ` + AmongCases + `
		and case_id = (select n.case_id from motcua.numbers n where district_id = $1 and n.series = c.series and n.number = c.number)`

	sqlSearch = `select case_id from motcua.private
		where district_id = $1 and name >= '@find' and name < '@finf' and value >= $2 and value < $3 order by value, case_id limit $4`
	sqlCasesByHandle = `select case_id from motcua.private
		where district_id = $1 and name = '@handle' and value = $2 order by case_id desc limit $3`

	sqlItem     = `select value from motcua.item where district_id = $1 and kind = $2 and name = $3`
	sqlItems    = `select district, kind, name, value from motcua.item where district_id = $1 and kind = $2 order by name`
	sqlAllItems = `select district, kind, name, value from motcua.item where $1 in ('', kind) order by district, kind, name`

	// The cross join keeps SQLite from scanning the journal, because it fixes the order of the tables.
	sqlFirstEntries = `select j.bytes from motcua.district d cross join motcua.journal j
		where j.district_id = d.district_id and j.position = 1`
	sqlIndicatorRecords = `select bytes from motcua.register where kind = 'indicators'`

	sqlCursor  = `select position from motcua.reader where district_id = $1 and reader = $2`
	sqlCursors = `select name, reader, position from motcua.reader join motcua.district using (district_id)`

	sqlCursorsOfOne = sqlCursors + ` where district_id = $1`

	sqlDefinitions = `select procedure, version, rules_hash, texts_hash, source from motcua.definition where number > $1 order by number`

	// SQLSummaries selects a page of case summaries, sorted by opening time. [Reader.Summaries] rewrites it for the
	// other sort orders.
	SQLSummaries = `select ` + SummaryColumns + `
		from motcua.summary where district_id = $1 and (opened_at, case_id) > ($2, $3)
		and ($5 = '' or officer = $5) and ($6 = 0 or (outcome <> '') = ($6 = 2)) and ($7 = '' or unit = $7) and ($8 = '' or procedure = $8)
		and ($9 = '' or state = $9) and ($10 = '' or outcome = $10) and (late_at < $11 or $11 is null)
		and due_at >= $12 and due_at < $13 and opened_at >= $14 and opened_at < $15 and changed_at >= $16 and changed_at < $17
		and received_at >= $18 and received_at < $19
		order by opened_at, case_id limit $4`
	sqlOutdated = `select case_id from motcua.summary
		where district_id = $1 and (edition, again_at) <= ($2, $3) order by edition, again_at limit $4`

	sqlTotals = `select district_id, month, procedure, step, party, count, over, excused, refused, excess
		from motcua.total where ` + AmongDistricts + ` and month >= $2 and month <= $3`
	sqlRevisions = `select district_id, month, number from motcua.revision where ` + AmongDistricts + ` and month >= $2 and month <= $3`

	// The remaining statements are the integrity checks of [Reader.CheckDistrict], and may read all of a district's
	// rows. Each sqlWrong statement returns a row only if it finds damage.
	sqlWrongSweep = `select case_id, seq from motcua.cases where district_id = $1
		and (sweep_at < at or wake_at is not null and (sweep_at is null or sweep_at > wake_at and sweep_at > at)) limit 1`
	sqlWrongSummary = `select case_id, seq from motcua.summary s where district_id = $1
		and not exists (select 1 from motcua.cases c where c.district_id = $1 and c.case_id = s.case_id limit 1) limit 1`
	sqlWrongEpoch = `select 0 as seq from motcua.district where district_id = $1
		and epoch_at is distinct from (select max(at) from motcua.register where district_id = $1 and kind = 'epoch')`
	// An item's district_id and district name must agree, because queries select by the id but return the name.
	sqlWrongItem = `select 0 as seq from motcua.item where district_id = $1
		and district <> (select name from motcua.district where district_id = $1) limit 1`
	// sqlWrongTally checks the precomputed case counts in the table "tally", by subtracting one for each case summary.
	// Cases are counted in three ways, and the column g selects one of them from store.StoredGroupings.
	sqlWrongTally = `select 0 as seq from (
			select grouping_id, procedure, month, unit, outcome, found, cases, settled, late from motcua.tally where district_id = $1
			union all
			select g, case when g = 0 then '' else procedure end, case when g = 2 then month else '' end,
				case when g = 2 then unit else '' end, outcome, case when g = 1 then '' else found end,
				-1, case when settled_at is null then 0 else -1 end, case when late then -1 else 0 end
			from motcua.summary cross join (select 0 as g union all select 1 union all select 2) groupings where district_id = $1) counts
		group by grouping_id, procedure, month, unit, outcome, found
		having sum(cases) <> 0 or sum(settled) <> 0 or sum(late) <> 0 limit 1`
	sqlTotalsAndFigures = `select month, procedure, step, party, count, over, excused, refused, excess, '' as figures,
			month in (select month from motcua.revision where district_id = $1 and number > 0) as has_revision
		from motcua.total where district_id = $1
		union all
		select counts_in, procedure, '', '', 0, 0, 0, 0, 0, figures, true from motcua.summary where district_id = $1 and figures <> ''`
)

// Lookups lists the frequent statements that the PostgreSQL store may prepare once and reuse. They read by key, so one
// query plan suits all parameter values. Statements that take a list of case ids are not included: a plan made for an
// average district could scan all the rows of a large one.
var Lookups = []string{
	sqlSecret, sqlConfigLogPage, sqlCaseByNumber, sqlJournal, sqlLoadOne, sqlPrivateOfOne, sqlFollowers,
	sqlLog, SQLCommand, sqlItem, sqlItems, sqlCursor,
}
