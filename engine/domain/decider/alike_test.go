package decider

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// elsewhere is the prefix of every name in the other district.
const elsewhere = "zz-"

// abroad returns the world's district with other names for its offices and people, and
// other closed days.
func abroad(tb testing.TB, m *procedure.Machine) func() *world {
	f := everyRole(m)
	f.District = elsewhere + f.District
	for i := range f.Units {
		u := &f.Units[i]
		u.ID, u.Head = elsewhere+u.ID, elsewhere+u.Head
		for k := range u.Officers {
			u.Officers[k].ID = elsewhere + u.Officers[k].ID
		}
	}
	for i := range f.Roles {
		for k := range f.Roles[i].Units {
			f.Roles[i].Units[k] = elsewhere + f.Roles[i].Units[k]
		}
	}
	org, cal := timeline(tb, f), weekdays(tb, "2026-03-04", "2026-03-13", "2026-03-16", "2026-04-02")
	return func() *world {
		return &world{m: m, cal: cal, org: org, c: &casefile.Case{ID: "case-1", District: f.District, Parent: journal.CaseRef{Case: "case-0", District: "d1"}}}
	}
}

// translated returns the command as the other district would send it, with its dates
// shifted.
func translated(c *Command, later time.Duration) *Command {
	if c == nil {
		return nil
	}
	o, name := *c, func(s string) string {
		if s == "" || s == journal.Applicant || s == journal.Parent || s == journal.Engine {
			return s
		}
		return elsewhere + s
	}
	o.Actor, o.For, o.Unit, o.Officer = name(c.Actor), name(c.For), name(c.Unit), name(c.Officer)
	o.Units, o.Inputs = append([]ChildUnit(nil), c.Units...), append([]journal.Input(nil), c.Inputs...)
	for i := range o.Units {
		o.Units[i].Unit = name(o.Units[i].Unit)
	}
	for i := range o.Inputs {
		for _, form := range []string{time.DateOnly, time.RFC3339} {
			if t, err := time.Parse(form, o.Inputs[i].Text); err == nil {
				o.Inputs[i].Text = t.Add(later).Format(form)
			}
		}
	}
	if c.End != nil {
		end := *c.End
		end.At = end.At.Add(later)
		o.End = &end
	}
	return &o
}

// instants matches what entries of two districts may differ in, apart from names.
var instants = regexp.MustCompile(`"\d{4}-\d\d-\d\d[^"]*"|"(DueAhead|Timely)":(true|false)|"Calendar":"[^"]*"`)

// normalised renders entries without their names and instants.
func normalised(tb testing.TB, entries []journal.Entry) (out []string) {
	for i := range entries {
		b, err := json.Marshal(&entries[i])
		if err != nil {
			tb.Fatal(err)
		}
		out = append(out, strings.ReplaceAll(instants.ReplaceAllString(string(b), "…"), elsewhere, ""))
	}
	return out
}

// differsByClosedDays reports whether the case has returned to a step whose remaining time may differ between the two
// districts because of their closed days. This is so if the limit is in calendar days, or if different amounts of
// working time have passed since the first visit.
func (h *history) differsByClosedDays(other *world, now, there time.Time) bool {
	here, away := h.c.StepTimer.Balance, other.c.StepTimer.Balance
	if here.IsZero() || away.IsZero() {
		return false
	}
	return here.Whole.Unit == calendar.Day || h.cal.Between(here.Since, now) != other.cal.Between(away.Since, there)
}

// promisesTooEarly reports whether a command promises a day that is not after the due date. The answer depends on the
// district's closed days.
func (w *world) promisesTooEarly(cmd *Command, now time.Time) bool {
	due := (&env{c: w.c, cal: w.cal}).dueBeforePromise(now)
	if cmd == nil || due.IsZero() {
		return false
	}
	return slices.ContainsFunc(cmd.Inputs, func(input journal.Input) bool {
		day, isDate := calendar.ParseDate(input.Text)
		return input.Name == "promised" && isDate && day <= w.cal.DueDate(due)
	})
}

// givesPastClosedDay reports whether a command has a past date from which the district was closed until today. A limit
// that ends on it lasts until the next working day, and so may still be running.
func (w *world) givesPastClosedDay(cmd *Command, now time.Time) bool {
	return cmd != nil && slices.ContainsFunc(cmd.Inputs, func(input journal.Input) bool {
		day, isDate := calendar.ParseDate(input.Text)
		return isDate && day < w.cal.DateOf(now) && w.cal.NextOpen(w.cal.Midnight(day)).After(w.cal.Midnight(w.cal.DateOf(now)))
	})
}

// compared drives the same random commands through a case in both districts and returns
// the first difference. Which limit ends first may depend on the closed days, and the
// walk stops there. steps counts the commands.
func (h *history) compared(r *rapid.T, tb testing.TB, other *world, steps *int) string {
	now, there := at("2026-03-02 09:00"), at("2026-03-02 09:00")
	put := func(c *Command) (here, away string) {
		was, were := len(h.journal), len(other.journal)
		code := func(err error) string {
			if refusal, ok := err.(*casefile.Refusal); ok {
				return string(refusal.Code)
			}
			return fmt.Sprint(err)
		}
		a, b := code(h.send(tb, c, now)), code(other.send(tb, translated(c, there.Sub(now)), there))
		return strings.Join(append(normalised(tb, h.journal[was:]), a), "\n"), strings.Join(append(normalised(tb, other.journal[were:]), b), "\n")
	}
	for n := rapid.IntRange(1, 20).Draw(r, "steps"); n > 0; n-- {
		cmd := h.drawEnd(r, now)
		if cmd == nil {
			cmd = h.drawTransition(r, now)
		}
		if cmd != nil && cmd.End != nil {
			cmd.End.At = now // an earlier end would be a different working time in each district
		}
		theirs := translated(cmd, there.Sub(now))
		if h.promisesTooEarly(cmd, now) != other.promisesTooEarly(theirs, there) ||
			h.givesPastClosedDay(cmd, now) != other.givesPastClosedDay(theirs, there) {
			return ""
		}

		here, away := put(cmd)
		if h.differsByClosedDays(other, now, there) {
			return ""
		}
		if here != away {
			return fmt.Sprintf("%+v:\n%s\nelsewhere:\n%s", cmd, here, away)
		}
		*steps++
		if wakes := !h.buf.Wake.IsZero() && !other.buf.Wake.IsZero(); wakes && rapid.IntRange(0, 2).Draw(r, "wake") == 0 {
			now, there = h.buf.Wake, other.buf.Wake
		} else {
			d := time.Duration(rapid.IntRange(0, 9).Draw(r, "minutes")) * time.Minute
			now, there = now.Add(d), there.Add(d)
		}
		if here, away := put(nil); here != away {
			return ""
		}
	}
	return ""
}

// TestSameCommandsProduceEquivalentJournalsInDifferentDistricts is law 6: whatever offices, people and closures a
// district has, the same commands make the same entries, up to names and instants.
func TestSameCommandsProduceEquivalentJournalsInDifferentDistricts(t *testing.T) {
	steps, districts := 0, map[*procedure.Machine]func() *world{}
	onTheCatalogue(t, func(r *rapid.T, h *history) {
		if districts[h.m] == nil {
			districts[h.m] = abroad(t, h.m)
		}
		if diff := h.compared(r, t, districts[h.m](), &steps); diff != "" {
			r.Fatalf("two districts answer differently to the command %s", diff)
		}
	})
	if t.Logf("%d commands were compared", steps); steps < 500 {
		t.Error("that is too few")
	}
}

func TestComparingRandomCasesInTwoDistrictsDetectsThatOneHasAlteredProcedure(t *testing.T) {
	text, err := os.ReadFile(catalogue + "/certified-copy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	compile := func(was, is string) *procedure.Machine {
		m, _, fieldErrs := source.Procedure("certified-copy", []byte(strings.Replace(string(text), was, is, 1)), nil)
		if m == nil {
			t.Fatalf("Procedure gave no machine: %v", fieldErrs)
		}
		return m
	}
	shipped := compile("", "")
	org, cal := timeline(t, everyRole(shipped)), weekdays(t)
	for was, is := range map[string]string{
		"by: [applicant, one_stop], except:": "by: one_stop, except:",
		"not_by: [submit], ":                 "",
		"sends_back: true, to: compare":      "sends_back: true, at_most: 1, to: compare",
	} {
		if !strings.Contains(string(text), was) {
			t.Fatalf("the procedure no longer contains %q", was)
		}
		altered := abroad(t, compile(was, is))
		walk := rapid.Custom(func(r *rapid.T) string {
			h, steps := &history{world: &world{m: shipped, cal: cal, org: org, c: &casefile.Case{ID: "case-1", District: "d1", Parent: journal.CaseRef{Case: "case-0", District: "d1"}}}}, 0
			return h.compared(r, t, altered(), &steps)
		})
		seed := 0
		for ; seed < 2000 && walk.Example(seed) == ""; seed++ {
		}
		if seed == 2000 {
			t.Errorf("%q instead of %q makes no difference", is, was)
		}
	}
}
