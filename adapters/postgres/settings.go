package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Setting is one setting of the server, or one fact about it, that is not as
// it must be.
type Setting struct {
	Name, Value, Wanted string
	Why                 i18n.Text
	// Alarm is set when it cannot wait: every minute more costs the next ones.
	Alarm bool
}

// Text says it to the administrator.
func (s Setting) Text() i18n.Text {
	return i18n.Text{
		VI: fmt.Sprintf("%s = %s, cần %s: %s", s.Name, s.Value, s.Wanted, s.Why.VI),
		EN: fmt.Sprintf("%s = %s, wanted %s: %s", s.Name, s.Value, s.Wanted, s.Why.EN),
	}
}

// SettingsError refuses to work on a server on which what is acknowledged
// could be lost, or could be wrong. Nothing was written.
type SettingsError struct{ Settings []Setting }

func (e *SettingsError) Error() string { return e.Text().EN }

// Is makes a SettingsError an ErrUnavailable: a server may become unfit while
// it is in use, when it is started again.
func (e *SettingsError) Is(target error) bool { return target == store.ErrUnavailable }

// Text names every setting, its value, the value wanted and the reason.
func (e *SettingsError) Text() i18n.Text {
	var vi, en []string
	for _, s := range e.Settings {
		t := s.Text()
		vi, en = append(vi, t.VI), append(en, t.EN)
	}
	return i18n.Text{
		VI: "máy chủ PostgreSQL chưa đạt yêu cầu: " + strings.Join(vi, "; "),
		EN: "the PostgreSQL server is not fit: " + strings.Join(en, "; "),
	}
}

// facts are what one look at a server brings, by name.
type facts map[string]string

// look reads the facts on a connection that is not in the pool yet.
func look(ctx context.Context, c driver.QueryerContext) (facts, error) {
	rows, err := c.QueryContext(ctx, sqlFacts, nil)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	f := facts{}
	for row := make([]driver.Value, 2); ; {
		if err := rows.Next(row); err == io.EOF {
			return f, nil
		} else if err != nil {
			return nil, err
		}
		if row[1] != nil {
			f[fmt.Sprintf("%s", row[0])] = fmt.Sprintf("%s", row[1])
		}
	}
}

// rule says what a fact must be.
type rule struct {
	name, wanted string
	ok           func(value string, f facts) bool
	warn         bool // wrong is worth a word, not a refusal
	why          i18n.Text
}

func is(wanted string) func(string, facts) bool {
	return func(v string, _ facts) bool { return v == wanted }
}

func not(bad ...string) func(string, facts) bool {
	return func(v string, _ facts) bool { return !slices.Contains(bad, v) }
}

func counts(fits func(int64) bool) func(string, facts) bool {
	return func(v string, _ facts) bool {
		var n int64
		_, err := fmt.Sscan(v, &n)
		return err == nil && fits(n)
	}
}

var rules = []rule{
	{name: "server_version_num", wanted: "150000", ok: counts(func(n int64) bool { return n >= 150000 }),
		why: say("bản cũ chưa được thử", "older versions are not tested")},
	{name: "server_version_num", wanted: "15 … 18", warn: true, ok: counts(func(n int64) bool { return n < 190000 }),
		why: say("bản mới này chưa được thử", "this newer version is not tested")},
	{name: "fsync", wanted: "on", ok: is("on"),
		why: say("mất điện là mất việc đã xác nhận", "a power cut would lose what was acknowledged")},
	{name: "full_page_writes", wanted: "on", ok: is("on"),
		why: say("mất điện có thể làm hỏng trang dữ liệu", "a power cut could tear a page")},
	{name: "synchronous_commit", wanted: "on", ok: func(v string, f facts) bool {
		return v != "off" && (v != "local" || f["synchronous_standby_names"] == "")
	}, why: say("việc được xác nhận trước khi nằm trên đĩa", "a commit would be acknowledged before it is safe")},
	{name: "synchronous_commit of a role", wanted: "on", ok: not("off", "local"),
		why: say("một vai đặt riêng giá trị này", "a role or database sets it for itself")},
	{name: "default_transaction_isolation", wanted: "read committed", ok: is("read committed"),
		why: say("hàm ghi dựa vào mức cô lập này", "the commit function rests on it")},
	{name: "pg_is_in_recovery", wanted: "false", ok: is("false"),
		why: say("máy dự phòng không ghi được", "a standby cannot write")},
	{name: "default_transaction_read_only", wanted: "off", ok: is("off"),
		why: say("không ghi được", "nothing could be written")},
	{name: "TimeZone", wanted: "UTC", ok: is("UTC"),
		why: say("mọi mốc thời gian là UTC", "every instant is UTC")},
	{name: "server_encoding", wanted: "UTF8", ok: is("UTF8"),
		why: say("tên tiếng Việt cần UTF8", "Vietnamese names need UTF8")},
	{name: "max_prepared_transactions", wanted: "0", ok: func(v string, f facts) bool { return v == "0" || f["citus"] == "true" },
		why: say("giao dịch chuẩn bị bị bỏ quên giữ khóa mãi", "a forgotten prepared transaction holds its locks for ever")},
	{name: "autovacuum", wanted: "on", ok: is("on"),
		why: say("bảng phình ra mãi", "tables would grow for ever")},
	{name: "track_counts", wanted: "on", ok: is("on"),
		why: say("autovacuum cần số đếm này", "autovacuum needs the counts")},
	{name: "superuser", wanted: "false", ok: is("false"),
		why: say("vai ứng dụng không được là quản trị", "the application must not be a superuser")},
	{name: "bypassrls", wanted: "false", ok: is("false"),
		why: say("vai ứng dụng không được bỏ qua quyền theo dòng", "the application must not bypass row level security")},
	{name: "owner of the tables", wanted: "false", ok: is("false"),
		why: say("vai ứng dụng không được sở hữu bảng", "the application must not own the tables")},
	{name: "UPDATE, journal", wanted: "denied", ok: is("denied"),
		why: say("nhật ký chỉ được ghi thêm, qua hàm", "the journal is only appended to, by the function")},
	{name: "DELETE, journal", wanted: "denied", ok: is("denied"),
		why: say("nhật ký chỉ được ghi thêm, qua hàm", "the journal is only appended to, by the function")},
	{name: "autovacuum_naptime", wanted: "10s", warn: true, ok: counts(func(n int64) bool { return n <= 10 }),
		why: say("chỉ mục phình ra giữa hai lần dọn", "indexes grow between two rounds")},
	{name: "max_wal_size", wanted: "4GB", warn: true, ok: counts(func(n int64) bool { return n >= 4096 }),
		why: say("điểm kiểm tra quá dày làm ghi chậm", "frequent checkpoints slow writing down")},
	{name: "checkpoint_timeout", wanted: "15min", warn: true, ok: counts(func(n int64) bool { return n >= 900 }),
		why: say("điểm kiểm tra quá dày làm ghi chậm", "frequent checkpoints slow writing down")},
	{name: "wal_compression", wanted: "lz4", warn: true, ok: not("off"),
		why: say("ảnh trang chiếm phần lớn WAL", "page images are most of the WAL")},
	{name: "planner settings of a role", wanted: "none", warn: true, ok: is("none"),
		why: say("chỉ hàm ghi được đặt các giá trị này; ở nơi khác chúng làm chậm báo cáo", "only the commit function sets them; elsewhere they spoil reports")},
	{name: "settings of motcua.cases", warn: true, ok: is(casesSettings), wanted: casesSettings,
		why: say("thiếu chỗ trống trong trang thì chỉ mục và bảng phình ra", "without room in its pages, and vacuum, the table and its indexes grow")},
	{name: "settings of motcua.journal", warn: true, ok: is(journalSettings), wanted: journalSettings,
		why: say("bảng lớn dần mà thống kê và bản đồ hiển thị bị cũ", "its statistics and visibility map fall behind as it grows")},
	{name: "settings of motcua.district", warn: true, ok: is(districtSettings), wanted: districtSettings,
		why: say("mỗi lần ghi đều sửa dòng này", "every commit updates its rows")},
}

// What the migrations set for single tables.
const (
	casesSettings = "autovacuum_vacuum_cost_delay=0, autovacuum_vacuum_scale_factor=0.01, " +
		"autovacuum_vacuum_threshold=1000, fillfactor=70"
	journalSettings  = "autovacuum_analyze_scale_factor=0.02, autovacuum_vacuum_insert_scale_factor=0.02"
	districtSettings = "fillfactor=10"
)

// maxSkew is the most by which the clocks of node and server may differ.
const maxSkew = 2 * time.Second

// judge compares the facts with the rules.
func (f facts) judge(now time.Time) (refused, warned []Setting) {
	for _, r := range rules {
		if v := f[r.name]; !r.ok(v, f) {
			s := Setting{Name: r.name, Value: v, Wanted: r.wanted, Why: r.why}
			if r.warn {
				warned = append(warned, s)
			} else {
				refused = append(refused, s)
			}
		}
	}
	var us int64
	_, err := fmt.Sscan(f["clock"], &us)
	if skew := now.Sub(time.UnixMicro(us)); err != nil || skew.Abs() > maxSkew {
		refused = append(refused, Setting{Name: "clock_timestamp()", Value: time.UnixMicro(us).UTC().Format(time.RFC3339Nano),
			Wanted: now.UTC().Format(time.RFC3339Nano) + " ± " + maxSkew.String(),
			Why:    say("đồng hồ máy này và máy chủ lệch nhau", "the clocks of this machine and the server differ")})
	}
	return refused, warned
}

func say(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

// How long something may keep dead rows from being removed: beyond the first
// it is worth a word, beyond the second an alarm.
const (
	warnAfter  = time.Minute
	alarmAfter = 5 * time.Minute
)

// holder keeps dead rows from being removed.
type holder struct {
	What  string           `db:"o_what"`
	Since sqlstore.Instant `db:"o_since"`
	Holds string           `db:"o_holds"`
	Now   time.Time        `db:"o_now"`
	Seen  bool             `db:"o_seen"`
}

// Health says what now keeps dead rows from being removed for longer than a
// minute, with Alarm for longer than five: a session that holds an old
// snapshot, a prepared transaction, a replication slot, a standby. Every sweep
// and every commit then walks over what is dead, more with each minute. Nil:
// nothing does.
//
// A slot and a standby bear no instant: they count from when a call of Health
// first met them at the same transaction, so ask again now and then. Nothing
// on the path of a commit does.
func (s *Store) Health(ctx context.Context) ([]Setting, error) {
	var rows []holder
	if err := s.all(ctx, &rows, sqlHealth); err != nil {
		return nil, err
	}
	s.holdersLock.Lock()
	defer s.holdersLock.Unlock()
	var found []Setting
	found, s.holders = judgeHolders(rows, s.holders)
	return found, nil
}

// judgeHolders judges what a look brought. met says since when what bears no
// instant has been met at the same transaction; the answer's second part is
// what to give to the next call.
func judgeHolders(rows []holder, met map[string]time.Time) ([]Setting, map[string]time.Time) {
	var found []Setting
	still := map[string]time.Time{}
	for _, h := range rows {
		if h.What == "" {
			if !h.Seen {
				found = append(found, Setting{Name: "pg_read_all_stats", Value: "false", Wanted: "true",
					Why: say("chủ lược đồ không thấy phiên của người khác giữ ảnh dữ liệu cũ", "the owner of the schema cannot see old snapshots of other users")})
			}
			continue
		}
		since := h.Since.Time
		if !h.Since.NotNull {
			key := h.What + " at " + h.Holds
			if since = met[key]; since.IsZero() {
				since = h.Now
			}
			still[key] = since
		}
		if held := h.Now.Sub(since); held >= warnAfter {
			found = append(found, Setting{Name: h.What, Value: held.Truncate(time.Second).String(), Wanted: "< " + warnAfter.String(), Alarm: held >= alarmAfter,
				Why: say("giữ ảnh dữ liệu cũ, dòng chết không dọn được; hãy kết thúc nó", "it holds an old snapshot, and dead rows cannot be removed; end it")})
		}
	}
	return found, still
}

var _ store.Checker = (*Store)(nil)

// Check implements [store.Checker]: rows of a district that has no row, a
// district that does not stand under the number of its name or whose columns
// for the store's own use do not fit what it holds, sweep bounds behind which a
// wake would be missed, what lies beside an entry that is not there, the numbers
// of definitions, which leave no gap, and a virtual clock that shows no instant.
// What a store could have written as well is not found: whose lease a district
// has, and how far a reader has come within the log.
//
// It reads the keys of every case and private value, page by page, so that no
// statement lasts and no snapshot stays open.
func (s *Store) Check(ctx context.Context) error {
	for _, c := range []struct{ table, id, seq, order string }{
		{"register", "null::uuid", "position", "position"},
		{"cases", "case_id", "seq", "case_id"},
		{"journal", "case_id", "seq", "case_id, seq"},
		{"private", "case_id", "seq", "case_id, seq, name"},
		{"summary", "case_id", "seq", "case_id"},
		{"tally", "null::uuid", "cases", "grouping_id"},
		{"numbers", "case_id", "number", "series, number"},
		{"reader", "null::uuid", "position", "reader"},
	} {
		if err := s.checkStray(ctx, fmt.Sprintf(sqlStray, c.table, c.id, c.seq, c.order), c.table); err != nil {
			return err
		}
	}
	var districts []struct {
		ID    int64  `db:"district_id"`
		Name  string `db:"name"`
		Wrong string `db:"wrong"`
	}
	if err := s.all(ctx, &districts, sqlOddDistricts); err != nil {
		return err
	}
	for _, d := range districts {
		switch {
		case d.ID != sqlstore.DistrictID(d.Name):
			return &store.CorruptError{District: d.Name, Why: sqlstore.InvalidColumn("district.district_id")}
		case d.Wrong != "":
			return &store.CorruptError{District: d.Name, Why: sqlstore.InvalidColumn(d.Wrong)}
		}
		for _, c := range []struct {
			statement string
			next      func(keyRow) []any
		}{
			{sqlKeysOfCases, func(k keyRow) []any { return []any{k.CaseID} }},
			{sqlKeysOfNumbers, func(k keyRow) []any { return []any{k.Name, k.Number} }},
			{sqlKeysOfPrivate, func(k keyRow) []any { return []any{k.CaseID, k.Seq, k.Name} }},
		} {
			if err := s.checkKeys(ctx, d.Name, c.statement, c.next); err != nil {
				return err
			}
		}
	}
	var off int64
	if err := s.get(ctx, &off, sqlOddDefinitions); err != nil {
		return err
	}
	if off != 0 {
		return &store.CorruptError{Why: sqlstore.InvalidColumn("definition.number, catalogue.size")}
	}
	_, _, err := s.Now(ctx) // a virtual clock that shows no instant
	return err
}

// checkStray finds the first row of a table under a district without a row.
func (s *Store) checkStray(ctx context.Context, statement, table string) error {
	var rows []struct {
		CaseID uuid.NullUUID `db:"case_id"`
		Seq    int64         `db:"seq"`
	}
	if err := s.all(ctx, &rows, statement); err != nil {
		return err
	}
	for _, r := range rows {
		return &store.CorruptError{Case: r.CaseID.UUID, Seq: r.Seq, Why: sqlstore.InvalidColumn(table + ".district_id")}
	}
	return nil
}

// keyRow is the key of a row, and the column whose value cannot be.
type keyRow struct {
	CaseID uuid.UUID `db:"case_id"`
	Seq    int64     `db:"seq"`
	Number int64     `db:"number"`
	Name   string    `db:"name"`
	Wrong  string    `db:"wrong"`
}

// checkKeys pages through the keys of a table in a district; next are the
// parameters that ask for what follows a key.
func (s *Store) checkKeys(ctx context.Context, name, statement string, next func(keyRow) []any) error {
	last := keyRow{Seq: math.MinInt64, Number: math.MinInt64}
	for {
		var rows []keyRow
		if err := s.all(ctx, &rows, statement, append([]any{sqlstore.DistrictID(name), sqlstore.PageSize}, next(last)...)...); err != nil {
			return err
		}
		for _, last = range rows {
			if last.Wrong != "" {
				return &store.CorruptError{District: name, Case: last.CaseID, Seq: last.Seq, Why: sqlstore.InvalidColumn(last.Wrong)}
			}
		}
		if len(rows) < sqlstore.PageSize {
			return nil
		}
	}
}
