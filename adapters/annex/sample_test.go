package annex

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// publishedAnnexes returns the files of the real annexes, which are kept outside the repository. Without them it skips the test.
func publishedAnnexes(t *testing.T) []string {
	const shared = "../../../shared/definitions/tables"
	files, _ := filepath.Glob(shared + "/*.csv")
	if len(files) == 0 {
		t.Skipf("NOT CHECKED: no annexes at %s", shared)
	}
	return files
}

// decidingLines gives, for the line of each table's title, the line of the row that decides. A reader wrote them down
// without seeing what the import proposes. Do not change one to suit the import.
var decidingLines = map[string]map[int]int{
	"bac-ninh-1582.csv": {1: 13, 17: 29, 33: 41, 45: 57, 61: 73, 77: 89},
	"cao-bang-2022.csv": {
		1: 7, 12: 18, 21: 29, 34: 42, 47: 55, 60: 68, 73: 81, 86: 94, 99: 107, 112: 120, 125: 133,
		138: 146, 151: 159, 164: 171, 174: 180, 185: 191, 196: 201, 205: 218, 223: 238, 243: 247, 252: 257,
	},
	"ha-tinh-2904.csv": {1: 9, 12: 20},
	"ha-tinh-3005.csv": {1: 9, 13: 21},
	"nghe-an-3760.csv": {1: 7, 12: 18, 23: 29, 34: 40, 45: 51},
	"son-la-2969.csv":  {1: 9, 14: 22},
}

func TestNoPublishedTableIssuesItsResultEarly(t *testing.T) {
	for _, file := range publishedAnnexes(t) {
		content, err := os.ReadFile(file)
		must(t, err)
		r, err := Read(content, Options{Lang: i18n.EN})
		must(t, err)
		sheets, _, err := readSheets(content)
		must(t, err)
		tables := findTables(sheets[0])
		for _, p := range r.Procedures {
			t.Run(fmt.Sprint(filepath.Base(file), ":", p.Line), func(t *testing.T) {
				table := tables[p.Index]
				must(t, table.read())
				line := decidingLines[filepath.Base(file)][p.Line]
				want := slices.IndexFunc(table.steps, func(s step) bool { return s.line == line })
				if want < 0 {
					t.Fatal("nobody has written down which of its rows decides")
				}
				checkNoEarlyResult(t, p, want)
				if decidingRow(t, p) != want {
					t.Errorf("line %d decides, but the report says: %s", line, p.Decider)
				}
			})
		}
	}
}

// TestPublishedAnnexes compares the import of real annexes with facts that were read from them
// by other means.
func TestPublishedAnnexes(t *testing.T) {
	for _, file := range publishedAnnexes(t) {
		var facts struct {
			Procedures []struct {
				Line  int
				Title string
				Codes []string
				Steps []Step
				Total *struct {
					N    float64
					Unit string
				}
				AddsUp *bool `json:"adds_up"`
				Fits   bool  `json:"fits_a_list_of_steps"`
			}
		}
		b, err := os.ReadFile(strings.TrimSuffix(file, "csv") + "json")
		must(t, err)
		must(t, json.Unmarshal(b, &facts))
		b, err = os.ReadFile(file)
		must(t, err)
		r, err := Read(b, Options{Lang: i18n.EN})
		must(t, err)
		must(t, r.Save(t.TempDir()))
		if len(r.Procedures)+len(r.LeftOut) != len(facts.Procedures) {
			t.Errorf("%s has %d tables:\n%s", file, len(facts.Procedures), r.Text(i18n.EN))
		}
		for _, want := range facts.Procedures {
			t.Run(fmt.Sprint(filepath.Base(file), ":", want.Line), func(t *testing.T) {
				if !want.Fits {
					if !slices.ContainsFunc(r.LeftOut, func(l LeftOut) bool { return l.Line == want.Line && l.Why != "" }) {
						t.Error("it is not named as left out")
					}
					return
				}
				i := slices.IndexFunc(r.Procedures, func(p Procedure) bool { return p.Line == want.Line })
				if i < 0 {
					t.Fatalf("not imported: %v", r.LeftOut)
				}
				p := r.Procedures[i]
				if diff := cmp.Diff(want.Steps, p.Steps, cmpopts.IgnoreFields(Step{}, "Answer", "Decides")); diff != "" || p.Title != want.Title {
					t.Errorf("%s\n%s", p.Title, diff)
				}
				m := runToEnd(t, p)
				checkDivisions(t, p)
				if want.Total != nil {
					total, err := calendar.ParseLimit(fmt.Sprintf("%v %ss", want.Total.N, want.Total.Unit))
					must(t, err)
					if got := m.Clock("legal").Within.Limits[0].Limit.Limit; got != total {
						t.Errorf("the total is %v, want %v", got, total)
					}
				}
				if (p.Total == nil) != (want.Total == nil) || (want.AddsUp == nil || !*want.AddsUp) && len(p.Problems) == 0 {
					t.Errorf("total %v, problems %q", p.Total, p.Problems)
				}
				if len(want.Codes) > 0 && m.Code != strings.Join(want.Codes, ", ") {
					t.Errorf("the code is %q, want %q", m.Code, want.Codes)
				}
			})
		}
	}
}

// checkDivisions compares the role of each row that names a division or a department with the body that a reader
// would name. In a commune's table, every other officer and head must be in a division too.
func checkDivisions(t *testing.T, p Procedure) {
	for _, s := range p.Steps {
		rank, body := procedure.SplitRole(s.Owner)
		for _, c := range [][2]string{
			{"Văn h", "van_hoa_xa_hoi"}, {"BTXH", "bao_tro_xa_hoi_tre_em_so_y_te"}, {"Sở Y tế", "so_y_te"}, {"Khoa giáo", "khoa_giao_van_xa_van_phong_ubnd_tinh"},
			{"Đấu thầu", "dttdgsdt_so_tai_chinh"}, {"TCHC", "tchc_so"}, {"QLBCXB", "qlbcxb_co_quan"}, {"Lãnh đạo UBND", ""},
		} {
			if rank != desk && strings.Contains(s.Role, c[0]) && len(s.Role) < 80 && !strings.Contains(s.Role, "Công an") {
				if body != c[1] {
					t.Errorf("%q is %s, want the body %q", s.Role, s.Owner, c[1])
				}
				break
			}
		}
	}
}

// districtFor returns a ward with three divisions or, for a table of the province, a district with a unit for each
// body. Its people have only ranks, and are called unit.rank. If a commune's table names no division, the ward has
// bound the plain ranks to its first.
func districtFor(p Procedure) (file organisation.File) {
	add := func(unit string, ranks ...string) {
		u := organisation.Unit{ID: unit}
		for _, rank := range ranks {
			u.Officers = append(u.Officers, organisation.Officer{ID: unit + "." + rank, Roles: []string{rank}})
		}
		file.Units = append(file.Units, u)
		file.Bind(unit, unit)
	}
	add(desk, desk)
	add("ubnd", "signer", "clerk")
	file.Bind("signer", "ubnd")
	file.Bind("clerk", "ubnd")
	for _, division := range []string{"van_phong", "kinh_te", "van_hoa_xa_hoi"} {
		add(division, "officer", "head")
	}
	if p.NeedsBody {
		file.Bind("officer", "van_phong")
		file.Bind("head", "van_phong")
	}
	for _, s := range p.Steps {
		if _, body := procedure.SplitRole(s.Owner); p.Level == province && body != "" && !s.IsOutside && file.Unit(body) == nil {
			add(body, "officer", "head", "signer", "clerk")
		}
	}
	return file
}

// runToEnd compiles the saved file, and takes a case through every step to its result. Nobody chooses a unit, and each
// step must arrive at the unit of its body.
func runToEnd(t *testing.T, p Procedure) *procedure.Machine {
	t.Helper()
	b, err := os.ReadFile(p.File)
	must(t, err)
	m, _, faults := source.Procedure(p.File, b, nil)
	if m == nil {
		t.Fatalf("%v\n%s", faults, b)
	}
	days, _ := calendar.ParseWeekdays("mon-fri")
	cal, err := calendar.New(calendar.Data{
		Name: "weekdays", Edition: "1", Offset: 420, From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2027, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 480, To: 720}, {From: 780, To: 1020}}}},
	})
	must(t, err)
	file := districtFor(p)
	now := time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC)
	office, err := (*organisation.Timeline)(nil).With(1, now.AddDate(0, -1, 0), calendar.Vietnam.Zone(), file.Facts())
	must(t, err)
	c := &casefile.Case{ID: "1", District: "d"}
	do := func(event, actor string) {
		var d casefile.Decision
		now = now.Add(time.Minute)
		must(t, casefile.Decide(m, cal, office, c, &casefile.Command{Event: event, Actor: actor}, now, &d))
		for i := range d.Entries {
			must(t, casefile.Apply(c, &d.Entries[i]))
		}
	}
	do("open", "one_stop.one_stop")
	for i, row := range source.Read(b).Rows() {
		rank, unit := procedure.SplitRole(row.Owner)
		switch {
		case row.IsOutside && i > 0 && p.Steps[i-1].IsOutside && c.State != row.Name: // it is joined with the row before
			continue
		case row.IsOutside:
			rank, unit = desk, desk
		case unit == "":
			unit = map[string]string{desk: desk, "signer": "ubnd", "clerk": "ubnd", "officer": "van_phong", "head": "van_phong"}[rank]
		}
		if c.State != row.Name || c.Holder.Unit != unit {
			t.Fatalf("row %d is %s in %s, but the case is at %s in %s", i+1, row.Name, unit, c.State, c.Holder.Unit)
		}
		if row.Name == collect {
			do("give_result", unit+"."+rank)
		} else {
			do(row.Name, unit+"."+rank)
		}
	}
	if c.State == collect {
		do("give_result", "one_stop.one_stop")
	}
	if m.State(c.State).Outcome != procedure.Done {
		t.Errorf("the case is in %s after the last row", c.State)
	}
	return m
}
