package enginetest

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// printNewEntries prints the entries of all cases that were not printed yet, in commit order. It
// reads the store, so it shows only what is written.
func (r *runner) printNewEntries(ctx context.Context) error {
	for i := range r.logs {
		if err := r.printNewEntriesOf(ctx, &r.logs[i]); err != nil {
			return err
		}
	}
	return nil
}

func (r *runner) printNewEntriesOf(ctx context.Context, l *logCursor) error {
	for rec, err := range r.store.Log(ctx, l.district, l.seen) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		l.seen = rec.Position
		r.addChildren(entry.ChildRequests)
		c, prefix := r.caseByID(rec.Case.String()), ""
		if c.isOpened = true; c != r.cases[0] {
			prefix = "@" + c.name + " "
		}
		fmt.Fprintf(&r.out, "  %s%s\n", prefix, r.describe(&entry))
	}
	return nil
}

// addChildren makes the children that an entry requests known by their names.
func (r *runner) addChildren(requests []casefile.ChildRequest) {
	for _, req := range requests {
		r.cases = append(r.cases, &namedCase{name: req.Name, id: req.ID, district: req.District})
	}
}

// runQuery runs a line that changes no case.
func (r *runner) runQuery(ctx context.Context, l line) error {
	c, err := r.caseByName(l.caseName)
	if err != nil {
		return err
	}
	switch l.verb {
	case "show":
		return r.show(ctx, c)
	case "findings":
		return r.findings(ctx, c)
	case "charge":
		return r.charge(ctx, c)
	}
	return fmt.Errorf("unknown verb %q", l.verb)
}

// show prints who holds a case, what they owe and by when.
func (r *runner) show(ctx context.Context, c *namedCase) error {
	v, err := r.client.Within(c.district).Case(ctx, c.id)
	if err != nil {
		return err
	}
	if v.Outcome != nil {
		fmt.Fprintf(&r.out, "  %s = %s\n", v.State, *v.Outcome)
	} else {
		holder := formatHolder(v.Holder.Unit, deref(v.Holder.Officer), v.Holder.Returned)
		fmt.Fprintf(&r.out, "  %s, held by %s, owes %q, %s\n", v.State, holder, deref(v.Duty), r.formatDue(&v.Case))
	}
	for _, k := range v.Clocks {
		fmt.Fprintf(&r.out, "  clock %s\n", r.formatClock(&k))
	}
	for _, cycle := range v.Cycles {
		fmt.Fprintf(&r.out, "  lacks %s: %s\n", cycle.Document, cycle.Message)
	}
	return nil
}

// formatHolder formats a unit with its officer. The mark says that the case has returned to them, and is not locked.
func formatHolder(unit, officer string, isReturned bool) string {
	switch {
	case isReturned:
		return unit + "/" + officer + " (unlocked)"
	case officer != "":
		return unit + "/" + officer
	}
	return unit
}

// formatDue formats the dates of an open case: those of its step, and an earlier one of a clock.
func (r *runner) formatDue(v *view.Case) string {
	var parts []string
	if v.StepTarget != nil {
		parts = append(parts, "target "+r.formatTime(*v.StepTarget))
	}
	if v.StepDue != nil {
		parts = append(parts, "due "+r.formatTime(*v.StepDue))
	}
	if v.Wait != nil {
		parts = append(parts, "waits: "+*v.Wait)
	}
	if v.Holder.Vacant {
		parts = append(parts, "vacant")
	}
	if v.Holder.Back != nil {
		parts = append(parts, *v.Holder.Officer+" is back "+r.formatTime(*v.Holder.Back))
	}
	if v.Due != nil && *v.DueOf != procedure.VisitClock {
		parts = append(parts, "first "+*v.DueOf+" "+r.formatTime(*v.Due))
	}
	return strings.Join(parts, ", ")
}

func (r *runner) formatClock(k *view.Clock) string {
	words := []string{k.Name + ":"}
	add := func(name string, t *time.Time) {
		if t != nil {
			words = append(words, name+" "+r.formatTime(*t))
		}
	}
	if !k.Running {
		words = append(words, "ended")
	}
	if k.Run > 1 {
		words = append(words, fmt.Sprintf("run %d", k.Run))
	}
	if k.Paused {
		words = append(words, "paused")
	}
	if k.Overdue {
		words = append(words, "overdue")
	}
	add("first", k.First)
	add("due", k.Due)
	add("target", k.Target)
	add("promised", k.Promised)
	return strings.Join(words, " ")
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// findings prints the findings of a case: the indicator, when it was proven, the entries
// that prove it, and its message.
func (r *runner) findings(ctx context.Context, c *namedCase) error {
	v, err := r.client.Within(c.district).Case(ctx, c.id)
	if err != nil {
		return err
	}
	if len(v.Findings) == 0 {
		fmt.Fprintln(&r.out, "  nothing")
	}
	for i := range v.Findings {
		f := &v.Findings[i]
		fmt.Fprintf(&r.out, "  %s %s, entries %v: %s\n", f.Indicator, r.formatTime(f.At), f.Entries, f.Message)
	}
	return nil
}

// describe formats an entry as one line: what happened, who holds the case afterwards, and
// every due that it set. Scenario files depend on this format.
func (r *runner) describe(e *casefile.Entry) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d %s %s", e.Seq, r.formatTime(e.At), e.Kind)
	word := func(format string, args ...any) {
		if !strings.HasPrefix(format, ";") {
			b.WriteByte(' ')
		}
		fmt.Fprintf(&b, format, args...)
	}
	if e.Event != "" && e.Event != string(e.Kind) {
		word("%s", e.Event)
	}
	if e.Branch > 0 {
		word("(branch %d)", e.Branch)
	}
	if e.To != "" {
		word("-> %s", e.To)
	}
	if e.Outcome != "" {
		word("= %s", e.Outcome)
	}
	r.describeDeadline(word, e)
	if e.Kind == casefile.ChildEnded || e.Kind == casefile.Notified && e.Event != casefile.EventParentReopened {
		word("child %s", r.formatChildEvent(&e.Child))
	}
	if !e.Effective.IsZero() && !e.Effective.Equal(e.At) {
		word("effective %s", r.formatTime(e.Effective))
	}
	if e.IsSilence {
		word("(silence)")
	}
	if e.Actor != casefile.Engine {
		word("by %s", e.Actor)
	}
	if e.For != "" {
		word("for %s", e.For)
	}
	for _, s := range e.Issued {
		word("[%s]", s)
	}
	if len(e.Lacks) > 0 {
		word("lacks %s", strings.Join(e.Lacks, ","))
	}
	for i := range e.TimerChanges {
		word("; %s", r.formatTimerChange(&e.TimerChanges[i]))
	}
	describeHandover(word, e)
	for i := range e.ChildRequests {
		word("; orders %s", e.ChildRequests[i].Name)
	}
	if len(e.Notices) > 0 {
		word("; tells %d", len(e.Notices))
	}
	return b.String()
}

func (r *runner) describeDeadline(word func(string, ...any), e *casefile.Entry) {
	m := &e.Deadline
	if m.Timer != "" {
		word("%s", m.Timer)
	}
	if m.Class != "" {
		word("(%s)", m.Class)
	}
	if m.Reason != "" {
		word("(%s)", m.Reason)
	}
	if e.TakesBack > 0 {
		word("takes back %d", e.TakesBack)
	}
	if m.Lifts > 0 {
		word("lifts %d", m.Lifts)
	}
	if e.Kind == casefile.RefusedByPolicy {
		word("citing %v", e.Cites)
	}
	if s := &e.Suspension; e.Kind == casefile.Suspended && !s.Due.IsZero() {
		word("until %s", r.formatTime(s.Due))
	}
}

func describeHandover(word func(string, ...any), e *casefile.Entry) {
	if h := e.Holder; h.IsZero() {
		word("; held by nobody")
	} else {
		word("; held by %s", formatHolder(h.Unit, h.Officer, h.Returned))
	}
	if e.TakenFrom != "" {
		word("(taken from %s)", e.TakenFrom)
	}
	if e.Handover.ReturnNumber > 0 {
		word("(return %d, answers %d)", e.Handover.ReturnNumber, e.Handover.Reverses)
	}
}

func (r *runner) formatChildEvent(a *casefile.RelativeEvent) string {
	var parts []string
	if a.Outcome != "" {
		parts = append(parts, a.State+" = "+string(a.Outcome)+" at "+r.formatTime(a.EndedAt))
	}
	if a.Event != "" {
		parts = append(parts, "takes "+a.Event)
	}
	if len(parts) == 0 {
		return "goes on alone"
	}
	return strings.Join(parts, ", ")
}

func (r *runner) formatTimerChange(t *casefile.TimerChange) string {
	words := []string{t.Timer, string(t.Kind)}
	if t.Kind == casefile.TimerStart && t.Run > 1 && t.Timer != procedure.VisitClock {
		words = append(words, fmt.Sprintf("run %d", t.Run))
	}
	switch {
	case t.Kind == casefile.TimerPromise:
		words = append(words, r.formatTime(t.Promised), timely(t.Timely))
	case !t.Due.IsZero():
		words = append(words, "due "+r.formatTime(t.Due))
	}
	if !t.Target.IsZero() {
		words = append(words, "target "+r.formatTime(t.Target))
	}
	if t.Timer == procedure.VisitClock && t.Due.IsZero() && t.Kind == casefile.TimerStart {
		words = append(words, "without a limit")
	}
	return strings.Join(words, " ")
}

func timely(yes bool) string {
	if yes {
		return "timely"
	}
	return "late"
}

// formatTime formats an instant in local time, with seconds and microseconds only if they
// are not zero.
func (r *runner) formatTime(t time.Time) string {
	t = r.calendar.Local(t)
	switch {
	case t.Nanosecond() != 0:
		return t.Format("02/01/2006 15:04:05.000000")
	case t.Second() != 0:
		return t.Format("02/01/2006 15:04:05")
	}
	return t.Format("02/01/2006 15:04")
}
