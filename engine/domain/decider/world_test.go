package decider

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// Most tests of this package are stories about one case in a world. For example,
//
//	w.do(t, "2026-03-02 10:00", "han request reason=x lacks=drawings")
//
// means that at 10:00 on 2 March, the officer Han sends the event "request", gives a reason, and names the drawings as
// missing. The stories take place in March 2026, in an office that works on weekdays from 08:00 to 12:00 and from 13:00
// to 17:00:
//
//	Mo Tu We Th Fr Sa Su
//	 2  3  4  5  6  7  8
//	 9 10 11 12 13 14 15
//	16 17 18 19 20 21 22
//	23 24 25 26 27 28 29
//	30 31
//
// Each notation has its legend at the function that parses it: at and inMarch for times, cmd and doAll for commands,
// manage for commands about requests, and officers and staff for people. The variable district lists the usual cast.
// Stories that need a whole office use newDesk, try and play, in timer_same_facts_test.go.

// local is the zone in which tests write their instants.
var local = time.FixedZone("", 7*3600)

// at parses a local time such as "2026-03-02 09:00". Seconds and a fraction are optional.
func at(s string) time.Time {
	for _, form := range []string{"2006-01-02 15:04", "2006-01-02 15:04:05"} {
		if t, err := time.ParseInLocation(form, s, local); err == nil {
			return t.UTC()
		}
	}
	panic("instant " + s)
}

// inMarch parses a day of March 2026 and a local time, such as "02 09:00".
func inMarch(s string) time.Time { return at("2026-03-" + s) }

// world is one district with one procedure and one case at a time.
type world struct {
	m       *procedure.Machine
	cal     *calendar.Calendar
	org     *organisation.Timeline
	c       *casefile.Case
	journal []journal.Entry // as encoded and decoded again
	bytes   [][]byte
	buf     Decision
}

// weekdays is a calendar without holidays.
func weekdays(tb testing.TB, closed ...string) *calendar.Calendar {
	tb.Helper()
	days, _ := calendar.ParseWeekdays("mon-fri")
	d := calendar.Data{
		Name: "weekdays", Edition: fmt.Sprint(len(closed)), Offset: 420,
		Title: i18n.Text{VI: "Ngày thường", EN: "Weekdays"},
		From:  calendar.DateOf(2020, 1, 1), To: calendar.DateOf(2030, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 480, To: 720}, {From: 780, To: 1020}}}},
	}
	for _, s := range closed {
		date, ok := calendar.ParseDate(s)
		if !ok {
			tb.Fatalf("date %q", s)
		}
		d.Closures = append(d.Closures, calendar.Closure{Date: date, Title: i18n.Text{VI: "Nghỉ", EN: "Closed"}})
	}
	cal, err := calendar.New(d)
	if err != nil {
		tb.Fatal(err)
	}
	return cal
}

// machine compiles a procedure of testdata, or the text of one.
func machine(tb testing.TB, name string) *procedure.Machine {
	tb.Helper()
	if m := machines[name]; m != nil {
		return m
	}
	lookup := func(name string) ([]byte, error) {
		return os.ReadFile(filepath.Join("testdata/procedure", name+".yaml"))
	}
	b := []byte(name)
	if !strings.Contains(name, "\n") {
		var err error
		if b, err = lookup(name); err != nil {
			tb.Fatal(err)
		}
	}
	m, _, fieldErrs := source.Procedure(name+".yaml", b, lookup)
	if m == nil {
		tb.Fatalf("Procedure(%s) gave no machine: %v", name, fieldErrs)
	}
	machines[name] = m
	return m
}

// machines are those compiled so far; tests of this package run one at a time.
var machines = map[string]*procedure.Machine{}

// district is the organisation of the tests. Head leads the board, which is above all other units:
//
//	Unit     Head  Others    Role
//	desk     Dao   Duc       desk
//	north    Han   Hoa       expert (Sy is a member too, but no expert)
//	south    Sinh            expert
//	leaders  Le    Lam, Hoa  signer
//	fire     Phuc            fire, agency
//
// Le is on leave from 9 to 13 March, and Duc stands in.
var district = organisation.File{
	District: "d1",
	Units: []organisation.Unit{
		{ID: "board", Level: "province", Division: "board", Head: "head", Officers: officers("head:")},
		{ID: "desk", Parent: "board", Level: "commune", Division: "front", Head: "dao", Officers: officers("dao:desk", "duc:desk")},
		{ID: "north", Parent: "board", Level: "commune", Division: "works", Head: "han", Officers: officers("han:expert", "hoa:expert", "sy:signer")},
		{ID: "south", Parent: "board", Level: "commune", Division: "works", Head: "sinh", Officers: officers("sinh:expert")},
		{ID: "leaders", Parent: "board", Level: "commune", Division: "board", Head: "le", Officers: officers("le:signer", "lam:signer", "hoa:signer")},
		{ID: "fire", Parent: "board", Level: "province", Division: "fire", Head: "phuc", Officers: officers("phuc:fire", "phuc:agency")},
	},
	Leave: []organisation.Leave{{Officer: "le", From: calendar.DateOf(2026, 3, 9), To: calendar.DateOf(2026, 3, 13), Substitute: "duc"}},
	Roles: []organisation.Binding{
		{Role: "desk", Units: []string{"desk"}}, {Role: "expert", Units: []string{"north", "south"}},
		{Role: "signer", Units: []string{"leaders"}}, {Role: "fire", Units: []string{"fire"}}, {Role: "agency", Units: []string{"fire"}},
	},
}

// officers parses officers that are each written as "name:role". Repeat a name to give it a second role, as in
// "phuc:fire", "phuc:agency". The officer "head:" has no role.
func officers(list ...string) []organisation.Officer {
	var out []organisation.Officer
	for _, s := range list {
		id, role, _ := strings.Cut(s, ":")
		if n := len(out); n > 0 && out[n-1].ID == id {
			out[n-1].Roles = append(out[n-1].Roles, role)
			continue
		}
		o := organisation.Officer{ID: id}
		if role != "" {
			o.Roles = []string{role}
		}
		out = append(out, o)
	}
	return out
}

// leave is an absence from one local date to another, both included.
func leave(officer, from, to, substitute string) organisation.Leave {
	a, _ := calendar.ParseDate(from)
	b, _ := calendar.ParseDate(to)
	return organisation.Leave{Officer: officer, From: a, To: b, Substitute: substitute}
}

// timeline is a district loaded at the beginning of 2026.
func timeline(tb testing.TB, f organisation.File) *organisation.Timeline {
	tb.Helper()
	t, err := (*organisation.Timeline)(nil).With(7, at("2026-01-01 00:00"), calendar.Vietnam.Zone(), f.Facts())
	if err != nil {
		tb.Fatal(err)
	}
	return t
}

// newWorld is a world whose case is still to be opened.
func newWorld(tb testing.TB, procedure string) *world {
	return &world{
		m: machine(tb, procedure), cal: weekdays(tb), org: timeline(tb, district),
		c: &casefile.Case{ID: "case-1", District: "d1", Applicant: journal.Commitment{9}},
	}
}

// committed returns a commitment for tests, which is distinct but not secret.
func committed(s string) (c journal.Commitment) {
	copy(c[:], s)
	c[31] = 1
	return c
}

// cmd parses a command. Its first word is the actor, and its second the event. Each further word is one of these:
//
//	floors=3                  a value for a field of the procedure
//	drawings                  a document of the procedure, which is handed in
//	reason=x                  a written reason
//	lacks=plan,photo          the documents that the applicant must still bring
//	unit=north                the unit that gets the case
//	unit.fire=south           the unit that gets the request "fire"
//	officer=hoa               the officer whom the command concerns
//	for=le                    the person on whose behalf the actor acts
//	add.legal=2_working_days  an extension of the timer "legal"
//	expect=4                  the last entry that the actor has seen
//
// An actor of another district is written with its name, as in "hill:an".
func (w *world) cmd(line string) *Command {
	words := strings.Fields(line)
	c := &Command{ID: "id", Actor: words[0], Event: words[1]}
	for _, word := range words[2:] {
		key, value, _ := strings.Cut(word, "=")
		switch kind, name, _ := strings.Cut(key, "."); {
		case kind == "add":
			l, err := calendar.ParseLimit(strings.ReplaceAll(value, "_", " "))
			if err != nil {
				panic(err)
			}
			c.Amounts = append(c.Amounts, Amount{Timer: name, Limit: l})
		case kind == "unit" && name != "":
			c.Units = append(c.Units, ChildUnit{name, value})
		case key == "unit":
			c.Unit = value
		case key == "officer":
			c.Officer = value
		case key == "for":
			c.For = value
		case key == "expect":
			fmt.Sscan(value, &c.Expect)
		case key == "lacks":
			c.Lacks = strings.Split(value, ",")
		case w.m.Document(key) != nil:
			c.Documents = append(c.Documents, journal.Document{Name: key, Commitment: committed(key)})
		default:
			g := journal.Input{Name: key, Text: value}
			if f := w.m.Field(key); key == "reason" || f != nil && f.Personal {
				g.Commitment = committed(value)
			}
			c.Inputs = append(c.Inputs, g)
		}
	}
	return c
}

// send decides a command (nil for a sweep) and applies its entries after encoding and
// decoding them.
func (w *world) send(tb testing.TB, cmd *Command, now time.Time) error {
	tb.Helper()
	err := Decide(w.m, w.cal, w.org, w.c, cmd, now, &w.buf)
	w.applyEntries(tb)
	return err
}

// applyEntries encodes, decodes and applies the buffer's entries.
func (w *world) applyEntries(tb testing.TB) {
	tb.Helper()
	for i := range w.buf.Entries {
		b := journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i])
		_, e, err := journal.DecodeEntry(b)
		if err != nil {
			tb.Fatal(err)
		}
		if err := casefile.Apply(w.c, &e); err != nil {
			tb.Fatal(err)
		}
		w.journal, w.bytes = append(w.journal, e), append(w.bytes, b)
	}
}

// do sends a command that must be accepted.
func (w *world) do(tb testing.TB, when, line string) *journal.Entry {
	tb.Helper()
	if err := w.send(tb, w.cmd(line), at(when)); err != nil {
		tb.Fatalf("at %s, sending %q: %v", when, line, err)
	}
	for i := len(w.journal) - 1; i >= 0; i-- {
		if w.journal[i].Command != "" {
			return &w.journal[i]
		}
	}
	tb.Fatalf("%s: no entry", line)
	return nil
}

// refused sends a command that must be refused.
func (w *world) refused(tb testing.TB, when, line string, code casefile.Code) *casefile.Refusal {
	tb.Helper()
	err := w.send(tb, w.cmd(line), at(when))
	r, ok := err.(*casefile.Refusal)
	if !ok || r.Code != code {
		tb.Fatalf("%s %s: %v, want %s", when, line, err, code)
	}
	if r.Reason.VI == "" || r.Reason.EN == "" {
		tb.Errorf("%s: no reason in both languages: %+v", line, r)
	}
	return r
}

// sweep lets time pass, and records the entries that have become due by then.
func (w *world) sweep(tb testing.TB, when string) {
	tb.Helper()
	if err := w.send(tb, nil, at(when)); err != nil {
		tb.Fatal(err)
	}
}

// kinds returns the kinds of the last n entries, separated by spaces.
func (w *world) kinds(n int) string {
	var s []string
	for _, e := range w.journal[len(w.journal)-n:] {
		s = append(s, string(e.Kind))
	}
	return strings.Join(s, " ")
}

// due checks the due instant of a timer, "" for none.
func (w *world) due(tb testing.TB, timer, want string) {
	tb.Helper()
	var instant time.Time
	if want != "" {
		instant = at(want)
	}
	if got := w.c.Timer(timer).Due; !got.Equal(instant) {
		tb.Errorf("%s due %v, want %v", timer, got.In(local), want)
	}
}

// staff replaces the district's units at a given time. Each unit is written as its id, followed by its officers:
//
//	"desk duc:desk dao:desk"  the unit desk, in which Duc and Dao have the role desk
//	"works<north han:expert"  the unit works, which succeeds the dissolved unit north, and in which Han is an expert
//
// A unit performs the role of its first officer. The district also gets the auditor Em. Duc is on leave on 3 March,
// and Ma stands in.
func (w *world) staff(tb testing.TB, when string, units ...string) {
	tb.Helper()
	f := organisation.File{District: "d1", Leave: []organisation.Leave{leave("duc", "2026-03-03", "2026-03-03", "ma")}}
	for _, line := range append(units, "control em:auditor") {
		words := strings.Fields(line)
		u := organisation.Unit{Officers: officers(words[1:]...)}
		id, old, isSuccessor := strings.Cut(words[0], "<")
		if u.ID = id; isSuccessor {
			u.Succeeds = []string{old}
		}
		f.Units = append(f.Units, u)
		f.Roles = append(f.Roles, organisation.Binding{Role: u.Officers[0].Roles[0], Units: []string{id}})
	}
	org, err := w.org.With(w.org.Latest().Position()+1, at(when), calendar.Vietnam.Zone(), w.org.DiffFile(&f))
	if err != nil {
		tb.Fatal(err)
	}
	w.org = org
}

// correctDistrict records an edited copy of district at a time of March. The edit also gets the units by their ids.
func (w *world) correctDistrict(t *testing.T, when string, edit func(*organisation.File, correctedUnits)) {
	t.Helper()
	file, units := district, correctedUnits{}
	file.Units = slices.Clone(file.Units)
	for i := range file.Units {
		units[file.Units[i].ID] = &file.Units[i]
	}
	edit(&file, units)

	var err error
	w.org, err = w.org.With(w.org.Latest().Position()+1, inMarch(when), calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		t.Fatal(err)
	}
}

type correctedUnits map[string]*organisation.Unit

// manage sends a command about a request, with a reason. The line gives the actor, the event, the name of a request or
// of a unit to ask, and perhaps a due date: "duc request.extend safety 2026-03-10". want is the code of the expected
// refusal, or "" for none.
func (w *world) manage(t *testing.T, when, line string, want casefile.Code) {
	t.Helper()
	words := append(strings.Fields(line), "")
	cmd := w.cmd(words[0] + " " + words[1] + " reason=so")
	cmd.Request.Name = words[2]
	if words[3] != "" {
		cmd.Request.Due, _ = calendar.ParseDate(words[3])
	}

	if got := codeOfRefusal(t, w.send(t, cmd, at(when))); got != want {
		t.Fatalf("%s: the refusal is %q, want %q", line, got, want)
	}
}

// doAll sends commands that must be accepted. Each line is a day of March and a time, followed by a command for cmd:
// "02 09:00 duc open".
func (w *world) doAll(tb testing.TB, lines ...string) {
	tb.Helper()
	const timeLength = len("02 09:00")
	for _, line := range lines {
		w.do(tb, "2026-03-"+line[:timeLength], line[timeLength:])
	}
}

// sendConfirmed sends a correction at a time of March, and has the right head confirm it at once.
func (w *world) sendConfirmed(t *testing.T, when string, cmd *Command) error {
	t.Helper()
	if err := w.send(t, cmd, inMarch(when)); err != nil || w.c.Pending == nil {
		return err
	}
	head := Confirmers(w.m, w.org, w.c, inMarch(when))[0]
	return w.send(t, w.cmd(head+" "+journal.EventConfirm), inMarch(when))
}

// edited returns the text of a procedure with some changes. edits are pairs of an old text and its replacement.
func edited(tb testing.TB, text string, edits ...string) string {
	tb.Helper()
	for pair := range slices.Chunk(edits, 2) {
		if !strings.Contains(text, pair[0]) {
			tb.Fatalf("the procedure does not contain %q", pair[0])
		}
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text
}
