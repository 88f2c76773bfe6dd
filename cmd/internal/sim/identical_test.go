package sim

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// letter is an application to a ward, with the version and due date that it got.
type letter struct {
	ward, id     string
	receipt, due time.Time
	version      int
}

// applyEverywhere checks that the wards treat an application identically. The same application, received at the same
// instant, must get the same version and due date in every ward, unless the coverage report lists an exception. Even
// then, a member ward may differ only as the province has decided. Every ward must work unless it is down itself.
func (p *province) applyEverywhere(s step) {
	var letters []letter
	for _, name := range p.model.liveWards() {
		// An outage of this store fails every call about two districts, as when a merged ward confirms a receipt.
		readsSeveral := p.down != "" && s.has("ago") && len(p.model.wards[name].lineage) > 1
		if !p.isDown(name) && !readsSeveral {
			letters = append(letters, p.apply(name, s.duration("ago")))
		}
	}

	// Opening a case makes a ward catch up with its province, so read the exceptions only now.
	listed := p.exceptions()
	for _, got := range letters {
		p.checkIdentical(got, listed[got.ward])
		if p.down != keeper && p.isUnderStandard(got) {
			p.checkVersion(got)
			p.checkDue(got)
		}
	}
	p.letters = append(p.letters, letters...)
}

// apply enters an application that a ward received some time ago.
func (p *province) apply(ward string, ago time.Duration) letter {
	got := letter{ward: ward, receipt: p.now}
	opening := engine.Opening{Procedure: "letter"}
	if ago > 0 {
		got.receipt = p.now.Add(-ago).Truncate(time.Minute)
		opening.Received = got.receipt.Format("2006-01-02 15:04")
		opening.Input = map[string]any{engine.KeyReason: "Power cut"}
	}
	opened, err := p.officer(ward, "an").OpenCase(p.ctx, opening)
	p.check(err)
	got.id = opened.Case

	if c := p.read(&got); c.Pending != nil {
		p.check(errorOf(p.officer(ward, "chi").Do(p.ctx, got.id, engine.Command{Event: engine.Confirm})))
		p.read(&got)
	}
	return got
}

// read returns the case of a letter, and notes its version and due date.
func (p *province) read(got *letter) view.CaseDetail {
	c, err := p.engine.Operator().InDistrict(got.ward).Case(p.ctx, got.id)
	p.check(err)
	got.version = c.Version
	got.due = c.Timers[0].Due.In(p.now.Location())
	return c
}

// coverage returns the exceptions in the coverage report, except those that a planted bug hides.
func (p *province) coverage() []admin.Exception {
	doc, err := admin.For(p.engine.Operator()).Coverage(p.ctx)
	p.check(err)
	return filter(doc.Exceptions, func(e admin.Exception) bool { return e.Kind != p.hidden })
}

// exceptions returns the kinds of exception that coverage lists for each district today.
func (p *province) exceptions() map[string]map[admin.ExceptionKind]bool {
	listed := map[string]map[admin.ExceptionKind]bool{}
	for _, exception := range p.coverage() {
		if exception.From != 0 { // a difference that is only scheduled explains no letter yet
			continue
		}
		for _, district := range exception.Districts {
			if listed[district] == nil {
				listed[district] = map[admin.ExceptionKind]bool{}
			}
			listed[district][exception.Kind] = true
		}
	}
	return listed
}

// checkIdentical compares a letter with that of a ward without any exception.
func (p *province) checkIdentical(got letter, listed map[admin.ExceptionKind]bool) {
	if listed[admin.ExceptionBehind] || listed[admin.ExceptionIndependent] {
		return
	}

	// The coverage report shows only the present. It no longer lists a pilot, or a ward's independence, that has ended
	// since the time of receipt.
	usual := new(wardModel)
	ward := p.model.wards[got.ward]
	wasListed := p.model.dependsOnPastPilot(ward, got.receipt, p.now) || got.receipt.Before(ward.joined)
	want := p.model.versionFor(usual, got.receipt, p.now)
	if got.version != want && !listed[admin.ExceptionVersion] && !wasListed {
		p.fail("ward %s gives version %d instead of %d, and coverage lists no exception", got.ward, got.version, want)
	}

	if want := p.model.due(usual, got.version, got.receipt); !got.due.Equal(want) && !listed[admin.ExceptionCalendar] {
		p.fail("ward %s gives the due date %v instead of %v, and coverage lists no exception", got.ward, got.due, want)
	}
}

// isUnderStandard reports whether the ward of a letter has been a member ever since the receipt.
func (p *province) isUnderStandard(got letter) bool {
	return p.model.isMember(got.ward) && got.receipt.After(p.model.wards[got.ward].joined)
}

func (p *province) checkVersion(got letter) {
	if want := p.model.versionFor(p.model.wards[got.ward], got.receipt, p.now); got.version != want {
		p.fail("ward %s gives version %d, but the province has decided on %d", got.ward, got.version, want)
	}
}

func (p *province) checkDue(got letter) {
	if want := p.model.due(p.model.wards[got.ward], got.version, got.receipt); !got.due.Equal(want) {
		p.fail("a receipt of %v in ward %s is due at %v, but the province's decisions give %v",
			got.receipt, got.ward, got.due, want)
	}
}

// checkSettled checks that the background work alone has made the wards and their open cases catch up, and that
// coverage lists no exception without a cause.
func (p *province) checkSettled(step) {
	listed := p.exceptions()
	for _, name := range p.model.liveWards() {
		ward := p.model.wards[name]
		want := map[admin.ExceptionKind]bool{
			admin.ExceptionBehind:      false,
			admin.ExceptionIndependent: ward.isIndependent,
			admin.ExceptionVersion:     p.model.isPilot(ward, p.now),
			admin.ExceptionCalendar:    ward.mayHaveOwnDays() && listed[name][admin.ExceptionCalendar],
		}
		if ward.isIndependent { // the province itself may run yet another version
			runsOther := func(other string) bool {
				return p.model.running(p.model.wards[other], p.now) != p.model.running(ward, p.now)
			}
			want[admin.ExceptionVersion] = slices.ContainsFunc(p.model.liveWards(), runsOther) || listed[name][admin.ExceptionVersion]
		}
		for _, kind := range sortedKeys(want) {
			if listed[name][kind] != want[kind] {
				p.fail("coverage lists ward %s under "+string(kind)+": %t", name, listed[name][kind])
			}
		}
	}

	p.checkScheduledExceptions()

	// The cases of a merged ward mix its past with its successor's future, which is modelled only if neither differs.
	for _, name := range filter(p.model.liveWards(), p.model.isMember) {
		lineage := sortedKeys(p.model.wards[name].lineage)
		isPlain := !slices.ContainsFunc(lineage, func(id string) bool { return p.model.wards[id].mayHaveOwnDays() })
		for _, got := range p.letters {
			isOwn := got.ward == name && p.isUnderStandard(got)
			if isOwn || (isPlain && slices.Contains(lineage, got.ward)) {
				p.read(&got)
				p.checkDue(got)
			}
		}
	}
}

// checkScheduledExceptions checks that coverage lists each version that a member will run when the other wards do not,
// and that it lists a later date only if the member will then differ.
func (p *province) checkScheduledExceptions() {
	var changes []time.Time
	for _, a := range p.model.adoptions {
		changes = append(changes, filter([]time.Time{a.from, a.until}, p.now.Before)...)
	}

	exceptions := p.coverage()
	for _, name := range filter(p.model.liveWards(), p.model.isMember) {
		listed := filter(exceptions, func(e admin.Exception) bool { return slices.Contains(e.Districts, name) })
		ward := p.model.wards[name]
		pilots := map[calendar.Date]string{}
		for _, at := range filter(changes, func(at time.Time) bool { return p.model.isPilot(ward, at) }) {
			date := calendar.DateOf(at.In(p.now.Location()).Date())
			pilots[date] = fmt.Sprint("letter@", p.model.running(ward, at))
			if !slices.ContainsFunc(listed, func(e admin.Exception) bool { return e.Subject == pilots[date] && e.From <= date }) {
				p.fail("ward %s will run %s on %v, and coverage lists no exception", name, pilots[date], date)
			}
		}
		for _, e := range listed {
			if e.From != 0 && pilots[e.From] != e.Subject {
				p.fail("coverage lists ward %s with %s from %v, but no such pilot is scheduled", name, e.Subject, e.From)
			}
		}
	}
}

// auditEachAlone audits a copy of each ward that has neither the province nor any other ward.
func (p *province) auditEachAlone(step) {
	for _, name := range p.model.liveWards() {
		alone := memory.New(memory.Config{Virtual: true})
		p.check(errorOf(backup.Write(p.ctx, p.engine, alone, backup.Options{District: name})))
		verdict, err := audit.Replay(p.ctx, alone, audit.Options{})
		p.check(err)
		if !verdict.OK {
			p.fail("ward %s fails its audit: %s", name, deref(verdict.FirstDiscrepancy).English)
		}
	}
}

// deafStore is a store with a deliberate bug: after the initial set-up, ward b never stores a copy of the province's
// standard.
type deafStore struct{ store.Store }

func (s deafStore) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if district == "b" && records[0].At.After(begin.AddDate(0, 0, 1)) {
		return store.ErrUnavailable
	}
	return s.Store.Append(ctx, district, expect, records, items...)
}

func TestProvinceSimulationDetectsInjectedBugs(t *testing.T) {
	deafen := func(p *province) {
		p.faulty = storetest.NewFaulty(deafStore{p.disk})
		p.failsOnPurpose = true
	}
	hide := func(kind admin.ExceptionKind) func(*province) {
		return func(p *province) { p.hidden = kind }
	}

	// The letters come on Monday 23 November, and version 1 makes them due on the 30th.
	for _, c := range []struct {
		change step
		plant  func(*province)
		want   string
	}{
		{"adopt version=2", deafen, "ward b gives version 1, but the province has decided on 2"},
		{"holiday day=1", deafen, "ward b is due at 2026-11-30 17:00"},
		{"hours days=5 until=16", deafen, "ward b is due at 2026-11-30 17:00"},
		{"adopt version=2 wards=c", hide(admin.ExceptionVersion), "ward c gives version 2 instead of 1"},
		{"adopt version=2 wards=c on=3", hide(admin.ExceptionVersion), "ward c will run letter@2 on 2026-11-26"},
		{"storm wards=a day=1", hide(admin.ExceptionCalendar), "ward a gives the due date 2026-12-01 17:00"},
	} {
		t.Run(string(c.change), func(t *testing.T) {
			steps := script{c.change, "apply", "work", "settled"}
			if found := replayProvince(t, steps, nil); found != nil {
				t.Fatal("the honest run fails: ", found)
			}
			if found := replayProvince(t, steps, c.plant); !strings.Contains(deref(found).message, c.want) {
				t.Errorf("got the violation %v, want one with %q", found, c.want)
			}
		})
	}
}
