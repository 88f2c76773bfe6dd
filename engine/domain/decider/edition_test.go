package decider

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

var printWalks = flag.Bool("walks", false, "print all that the walks of testdata/golden/editions.txt record")

// Auditors replay old journals with new programs, so a released edition of the rules must decide for ever as it did.
// Each line of the golden file names a random walk (see editionWalk) by its edition, procedure, seed and number of
// steps. The rest of the line is the result: the numbers of entries and refusals, and two digests.
//
//   - "decided" covers the bytes of the entries, and the codes and fields of the refusals. For a released edition, it
//     may change only in a commit that changes nothing but the walks or their procedures. Any other difference means
//     that a new rule has to go behind a new edition.
//   - "shown" covers what is derived: the case, its queries, forms, alarms and what-if answers. It may also change on
//     purpose, as when a field is added or renamed. Read the difference before updating the file.
//
// Neither covers the wording of messages. To see a difference, run this at both commits and compare the output:
//
//	go test -run 'TestEachRulesEditionDecidesAsRecorded/9-permit-1$' -walks
//
// To add a walk, add a line with its first four columns, and run the test with -update.
func TestEachRulesEditionDecidesAsRecorded(t *testing.T) {
	const file = "testdata/golden/editions.txt"
	golden, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(string(golden)), "\n")
	hasWalks := map[int]bool{}
	for i, want := range lines {
		var edition, seed, steps int
		var name string
		if _, err := fmt.Sscanf(want, "%d %s seed=%d steps=%d", &edition, &name, &seed, &steps); err != nil {
			t.Fatalf("%s:%d: %v", file, i+1, err)
		}
		hasWalks[edition] = true

		t.Run(fmt.Sprintf("%d-%s-%d", edition, name, seed), func(t *testing.T) {
			w := newEditionWalk(t, edition, name, seed)
			w.run(steps)
			lines[i] = fmt.Sprintf("%d %s seed=%d steps=%d entries=%d refusals=%d decided=%.6x shown=%.6x",
				edition, name, seed, steps, w.entries, w.refusals, sha256.Sum256(w.decided), sha256.Sum256(w.shown))
			if lines[i] != want && !*update {
				t.Errorf("the walk differs from %s:\n got %s\nwant %s", file, lines[i], want)
			}
		})
	}

	for edition := journal.FirstRulesEdition; edition <= journal.RulesEdition; edition++ {
		if !hasWalks[edition] {
			t.Errorf("%s has no walk under edition %d", file, edition)
		}
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// walkRecord is the text of all that a walk has seen.
type walkRecord struct {
	decided, shown    []byte
	entries, refusals int
}

// show adds a line to r.shown.
func (r *walkRecord) show(label string, values ...any) {
	start := len(r.shown)
	r.shown = appendRecordLine(r.shown, label, values)
	if *printWalks {
		fmt.Printf("%s", r.shown[start:])
	}
}

// note adds a line to r.decided.
func (r *walkRecord) note(label string, values ...any) {
	start := len(r.decided)
	r.decided = appendRecordLine(r.decided, label, values)
	if *printWalks {
		fmt.Printf("%s", r.decided[start:])
	}
}

func appendRecordLine(b []byte, label string, values []any) []byte {
	b = append(b, label...)
	for _, value := range values {
		b = append(b, '|')
		if value != nil {
			addressable := reflect.New(reflect.TypeOf(value)).Elem()
			addressable.Set(reflect.ValueOf(value))
			b = appendRecorded(b, addressable)
		}
	}
	return append(b, '\n')
}

// appendRecorded appends an addressable value as text. Unlike writeContent, it names the fields and appends nothing
// for a zero value, so that a new field does not change the walks that leave it unset. It also appends
// nothing for kinds that it does not list, such as interfaces and most maps.
func appendRecorded(b []byte, v reflect.Value) []byte {
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		return appendRecordedStruct(b, v)
	case v.IsZero():
	case kind == reflect.Pointer:
		return appendRecorded(b, v.Elem())
	case kind == reflect.Slice:
		for i := range v.Len() {
			b = append(appendRecorded(b, v.Index(i)), ',')
		}
	case kind == reflect.String:
		return strconv.AppendQuoteToASCII(b, v.String())
	case kind == reflect.Bool:
		return append(b, "true"...)
	case v.CanInt():
		return strconv.AppendInt(b, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(b, v.Uint(), 10)
	case v.Type() == reflect.TypeFor[journal.Commitment]():
		return strconv.AppendQuoteToASCII(b, strings.TrimRight(string(v.Bytes()), "\x00\x01"))
	case v.Type() == reflect.TypeFor[map[string]string]():
		return fmt.Append(b, v)
	}
	return b
}

func appendRecordedStruct(b []byte, v reflect.Value) []byte {
	switch value := reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Interface().(type) {
	case *time.Time:
		if value.IsZero() {
			return b
		}
		return value.In(local).AppendFormat(b, time.RFC3339Nano)
	case *i18n.Text:
		if value.IsZero() {
			return b
		}
		return append(b, "text"...)
	case *procedure.Transition:
		return append(b, value.Event...)
	case *procedure.Field:
		return append(b, value.Name...)
	case *procedure.Machine:
		return append(b, value.Name...)
	case *casefile.Case:
		if !value.Started() { // the storage for a snapshot
			return b
		}
	}

	start := len(b)
	b = append(b, '{')
	for i, name := range recordedFieldNames(v.Type()) {
		if field := v.Field(i); !field.IsZero() {
			before := len(b)
			b = append(append(b, name...), ':')
			if b = append(appendRecorded(b, field), ' '); len(b) == before+len(name)+2 {
				b = b[:before]
			}
		}
	}
	if len(b) == start+1 {
		return b[:start]
	}
	return append(b, '}')
}

var recordedFields = map[reflect.Type][]string{}

func recordedFieldNames(t reflect.Type) []string {
	names, ok := recordedFields[t]
	if !ok {
		for field := range t.Fields() {
			names = append(names, field.Name)
		}
		recordedFields[t] = names
	}
	return names
}

// showCase records a case, and the answers to all that can be asked about it.
func (w *editionWalk) showCase(f *walkedCase) {
	m, c, now, org := f.m, f.c.Clone(), w.now, w.org
	view, own, latest := org.At(now), w.Calendar(c.Calendar), w.CalendarAt(now)
	district, officer := c.TakenInBy()
	published, isExcused := casefile.PublishedTime(m, c)

	w.show("case", c, f.ledger)
	w.show("status", casefile.StatusOf(m, c), c.Task(m), c.IsOverdue(m), c.Awaited(), c.WaitingSince(),
		c.KeepsComingBack(), c.MayPingPong(), c.IsInternalTask(m), c.CountsAsApplication(), c.AnswersForOriginalDue())
	w.show("receipt", casefile.ReceivingUnit(m, org, c), casefile.ReceivingPosts(m, org, c), district, officer,
		c.CountsFrom(), c.Received(), c.StatedReceipt(), c.HasVersionOfStatedReceipt(org), c.Application("number"),
		c.StillLacked(m), SupplyTransition(m, c))
	w.show("lateness", c.BeyondCalendar(), c.HasLateWork(), c.HasMissedLimit(), c.WasLateUnderEdition7(),
		c.IsPastResultDue(), c.IsResultOverdue(), c.Promised(), published, isExcused, c.StepBegan(), c.MissedTurn(),
		c.IsOnSameTask(), c.HasSharedLimit(), c.VisitUntil(now))
	w.show("corrections", c.MayTakeBack(now), c.PendingReceipt(), c.StatedReady(), c.ResultTransition(m),
		c.IsRollbackPending(org), c.ChildPendingRollback() != nil, c.ExpiredAwaitingVoid(), c.IsVoidedReplacement(),
		c.MayBeReplaced(own, now), c.WentBackToPaper(own), c.MayIssueDecision(m), c.RefusedAt())
	w.show("people", c.EligibleOfficers(view), c.GrantedOfficers(), c.Relatives(), c.Sources(),
		ProtectedReasons(org, c, f.entries))
	if c.Pending != nil {
		w.show("confirmers", Confirmers(m, org, c, now))
	}
	if c.Ended() {
		w.show("ended", c.ReopenUntil(own, latest), c.TenDaysAfterEnding(own, latest), ReasonsKeptUntil(c, own, latest),
			c.WasEndedByParent())
	}
	if m.Confidential {
		w.show("readers", Readers(m, org, c, now))
		for _, person := range view.People() {
			w.show(person, AccessOf(m, org, c, person, now), MayAdmit(m, org, c, person, now))
		}
	}
	for i := range c.Timers {
		timer := &c.Timers[i]
		granted, _ := casefile.CorrectableExtension(m, c, timer.Name)
		w.show("timer", c.IsStepTimer(timer.Name), c.HasEndedLate(timer), c.IsInternalDue(timer.Name, timer.Due),
			c.MissedResultDues(timer, now), granted)
	}
	for i := range c.Children {
		child := &c.Children[i]
		w.show("child", child.IsSetAside(), c.IsCurrent(child), c.Objects(child), c.Requires(m, child.Name),
			c.IsOpenRequest(child), c.WantsAnswer(child), child.WasExtended(), c.HasClosed(child),
			c.AwaitsOpinion(child), c.AttesterOfAnswer(child), c.AddresseeOf(i))
	}
}

// showForms records the form of a command, both filled in and empty, and now and then all of the actor's forms. Forms
// always follow the newest edition, so the walks of older editions leave them out.
func (w *editionWalk) showForms(f *walkedCase, cmd *Command) {
	if w.edition != journal.RulesEdition {
		return
	}
	asked := []*Command{cmd, {Actor: cmd.Actor, Event: cmd.Event}}
	if f.c.Seq%6 == 0 {
		all := *cmd
		all.Event = ""
		if f.c.Seq%12 == 0 {
			all.Actor = journal.Engine
		}
		asked = append(asked, &all)
	}
	for _, input := range asked {
		options, err := Forms(f.m, w, w.org, f.c, input, w.now)
		w.show("forms", options, err != nil)
	}
}

// showWhatIf records whether a case would have been late under each version and calendar, and without each correction.
func (w *editionWalk) showWhatIf(f *walkedCase) {
	all := []Assumptions{{}, {Calendar: w.holidays(0)}, {Calendar: w.holidays(1)}}
	if slices.Contains(w.versions, f.m) {
		for _, m := range w.versions {
			all = append(all, Assumptions{Machine: m}, Assumptions{Machine: m, Timers: m.Timers})
		}
	}
	for i := range f.entries {
		if e := &f.entries[i]; e.Correction != nil && len(e.Data)+len(e.TimerChanges) > 0 {
			all = append(all, Assumptions{Without: []int64{e.Seq}}, Assumptions{Machine: f.m, Without: []int64{e.Seq}})
		}
	}
	for _, assumed := range all {
		runs, err := WhatIf(assumed, w, f.c, f.entries, w.now)
		w.show("what if", runs, err != nil)
	}
}
