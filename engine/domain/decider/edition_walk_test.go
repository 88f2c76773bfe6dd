package decider

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// For the notation of times and commands, see world_test.go.

// editionWalk plays a district at random under one edition of the rules. It opens cases of one procedure one after
// another, sends commands to them and to their children, delivers the messages between them, and changes the district's
// configuration. The same seed gives the same walk for ever, because the numbers come straight from a PCG, whose
// algorithm is fixed. Commands are not drawn from forms, so a change to a form does not change what is decided.
type editionWalk struct {
	*office // the district's organisation and calendars
	walkRecord

	edition  journal.Edition
	random   *rand.PCG
	versions []*procedure.Machine // versions 1 to 3 of the procedure
	adopted  int                  // the index of the version in force
	file     organisation.File
	now      time.Time
	cases    []*walkedCase
	family   []*walkedCase // the newest application, followed by its descendants
	mail     []func()      // the messages between cases that are still to be delivered
}

type walkedCase struct {
	m       *procedure.Machine
	c       *casefile.Case
	entries []journal.Entry
	wake    time.Time
}

// walkedTexts holds the procedures of the walks that are not in testdata.
var walkedTexts = map[string]string{
	"accepted": accepted, "banner": banner, "boundary": boundary, "complaint": complaint, "kiosk": kiosk,
	"limits": limitedKiosk, "market": market, "notice": noticeProcedure, "posting": posting,
	"promise": survey, "remote": surveyProcedure, "shed": shed, "surveyed": surveyed,
}

var walkedVersions = map[string][]*procedure.Machine{}

// versionsToWalk compiles three versions of a procedure. Version 2 allows 2 more working days. Version 3 has the
// original limits and renames the first state. It also drops the lines that end in "# until version 2", and gains those
// that are commented out with "# from version 3: ".
func versionsToWalk(tb testing.TB, name string) []*procedure.Machine {
	if all := walkedVersions[name]; all != nil {
		return all
	}
	lookup := func(name string) ([]byte, error) {
		if text, ok := walkedTexts[name]; ok {
			return []byte(text), nil
		}
		return os.ReadFile("testdata/procedure/" + name + ".yaml")
	}
	original, err := lookup(name)
	if err != nil {
		tb.Fatal(err)
	}

	var all []*procedure.Machine
	add := func(text string) {
		text = strings.Replace(text, "\nversion: 1", fmt.Sprint("\nversion: ", len(all)+1), 1)
		m, _, fieldErrs := source.Procedure(name+".yaml", []byte(text), lookup)
		if m == nil {
			tb.Fatalf("version %d of %s: %v", len(all)+1, name, fieldErrs)
		}
		all = append(all, m)
	}
	add(string(original))
	add(regexp.MustCompile(`within: \d+ working day`).ReplaceAllStringFunc(string(original), func(limit string) string {
		days, _ := strconv.Atoi(strings.Fields(limit)[1])
		return fmt.Sprintf("within: %d working day", days+2)
	}))
	third := regexp.MustCompile(`.*# until version 2\n|# from version 3: `).ReplaceAllString(string(original), "")
	add(regexp.MustCompile(`\b`+firstState(all[0])+`\b`).ReplaceAllString(third, "renamed"))
	walkedVersions[name] = all
	return all
}

func firstState(m *procedure.Machine) string { return m.Open.Branches[0].To }

// newEditionWalk returns a walk in a district where each role is held by one or two units. The unit "desk-1" has the
// head "desk-1-a" and the officer "desk-1-b", and so on. Above them all is the unit "board", led by "head".
func newEditionWalk(tb testing.TB, edition journal.Edition, name string, seed int) *editionWalk {
	w := &editionWalk{
		edition: edition, versions: versionsToWalk(tb, name), now: at("2026-03-02 09:00"),
		random: rand.NewPCG(uint64(seed*100+int(edition)), uint64(crc32.ChecksumIEEE([]byte(name)))),
	}
	m := w.versions[0]
	w.file = organisation.File{
		District: "d1", Province: "province", ApplyOnline: true,
		Procedures: []organisation.Procedure{{Name: m.Name, Version: 1}},
		Roles: []organisation.Binding{
			{Role: organisation.Administrator, Units: []string{"board"}},
			{Role: organisation.Auditor, Units: []string{"control"}},
		},
		Units: []organisation.Unit{
			{ID: "board", Head: "head", Officers: officers("head:" + organisation.Administrator)},
			{ID: "control", Officers: officers("em:" + organisation.Auditor)},
		},
	}
	for _, role := range m.Roles {
		binding := organisation.Binding{Role: role.Name}
		for n := range 1 + w.below(2) {
			id := fmt.Sprint(role.Name, "-", n+1)
			unit := organisation.Unit{
				ID: id, Parent: "board", Head: id + "-a",
				Officers: officers(id+"-a:"+role.Name, id+"-a:agency", id+"-b:"+role.Name),
			}
			if role.Name == "agency" {
				unit.Officers[0].Roles = []string{role.Name}
			}
			if w.oneIn(4) {
				unit.Assignment = organisation.LeastLoaded
			}
			w.file.Units, binding.Units = append(w.file.Units, unit), append(binding.Units, id)
		}
		w.file.Roles = append(w.file.Roles, binding)
	}
	// The procedure "opinion" needs an agency.
	if !slices.ContainsFunc(w.file.Roles, func(b organisation.Binding) bool { return b.Role == "agency" }) {
		last := w.file.Roles[len(w.file.Roles)-1]
		w.file.Roles = append(w.file.Roles, organisation.Binding{Role: "agency", Units: last.Units})
	}

	w.office = &office{world: &world{org: timeline(tb, w.file)}, tb: tb, recorded: []time.Time{{}}}
	w.cals = []*calendar.Calendar{w.holidays(w.below(3))}
	return w
}

// holidays returns calendar 0, 1 or 2. They close on no day, on every Thursday, and on every third Tuesday.
func (w *editionWalk) holidays(n int) *calendar.Calendar {
	if walkedCalendars[n] == nil {
		first, gap := []string{"", "2026-03-05", "2026-03-03"}[n], []int{0, 7, 21}[n]
		var closed []string
		for days := 0; n > 0 && days < 700; days += gap {
			closed = append(closed, at(first+" 12:00").AddDate(0, 0, days).Format(time.DateOnly))
		}
		walkedCalendars[n] = weekdays(w.tb, closed...)
	}
	return walkedCalendars[n]
}

var walkedCalendars [3]*calendar.Calendar

func (w *editionWalk) below(n int) int { return int(w.random.Uint64() % uint64(n)) }

func (w *editionWalk) oneIn(n int) bool { return w.below(n) == 0 }

// drawOne returns one of the choices, or the zero value if there are none.
func drawOne[T any](w *editionWalk, choices ...T) (chosen T) {
	if len(choices) > 0 {
		chosen = choices[w.below(len(choices))]
	}
	return chosen
}

func (w *editionWalk) run(steps int) {
	for range steps {
		isOver := len(w.family) == 0 || w.family[0].c.Ended() && w.family[0].c.Pending == nil && w.oneIn(3)
		if isOver || w.oneIn(80) {
			w.openNext()
			continue
		}

		f := w.family[0]
		if other := drawOne(w, w.family...); !other.c.Ended() || other.c.Pending != nil || w.oneIn(2) {
			f = other
		}
		w.passTime(f)
		switch w.below(30) {
		case 0, 1:
			w.reconfigure(f)
		case 2:
			w.decide(f, nil)
		case 3:
			w.decide(f, &Command{Event: journal.EventFlag, Expect: f.c.Seq - int64(w.below(2))})
		case 4:
			w.migrate(w.family[0])
		default:
			event := w.drawEvent(f)
			if trans := w.transitionFor(f, event); trans != nil && slices.Contains(trans.Issues, procedure.Result) {
				w.oversleep(f)
			}
			w.act(f, event)
		}
		w.deliverMail()
	}
}

// passTime lets a little time pass, or moves to a time at which a rule changes, give or take a microsecond.
func (w *editionWalk) passTime(f *walkedCase) {
	next, cal := w.now, w.CalendarAt(w.now)
	nearly := drawOne(w, 0, 0, -calendar.Tick, calendar.Tick)
	switch w.below(16) {
	case 0, 1, 2:
	case 3:
		next = f.c.At.Add(casefile.TakeBackWithin + nearly)
	case 4, 5:
		next = cal.NextOpen(next.Add(time.Duration(1+w.below(5)) * time.Hour))
	case 6:
		next = next.Add(time.Duration(1+w.below(4)) * 24 * time.Hour)
	case 7, 8:
		hour := time.Duration(drawOne(w, 12, 15, 17, 24, 32)) * time.Hour
		next = cal.Midnight(cal.DateOf(next)).Add(hour + nearly)
	case 9, 10, 11:
		due := drawOne(w, f.wake, f.c.StepTimer.Due, f.c.StepTimer.Due, drawOne(w, f.c.Timers...).Due)
		if f.c.Ended() && w.oneIn(4) {
			due = casefile.ReopenUntil(cal, f.c.At)
		}
		if due.Sub(next) < 40*24*time.Hour {
			next = due.Add(nearly)
		}
	default:
		next = next.Add(time.Duration(1+w.below(9)) * time.Minute)
	}
	w.now = calendar.Later(w.now, next)
}

// oversleep often waits until just after a due date, so that a result is late by little and can be corrected.
func (w *editionWalk) oversleep(f *walkedCase) {
	if due := drawOne(w, f.c.Timers...).Due; w.oneIn(2) && due.Sub(w.now) < 40*24*time.Hour {
		w.now = calendar.Later(w.now, due.Add(time.Hour))
	}
}

// reconfigure changes the calendar, the version in force or the organisation, mostly where it concerns f.
func (w *editionWalk) reconfigure(f *walkedCase) {
	w.file.Units, w.file.Roles = slices.Clone(w.file.Units), slices.Clone(w.file.Roles)
	i := slices.IndexFunc(w.file.Units, func(u organisation.Unit) bool { return u.ID == f.c.Assignee.Unit })
	if i < 2 {
		i = 2 + w.below(len(w.file.Units)-2)
	}
	unit, cal := &w.file.Units[i], w.CalendarAt(w.now.Add(calendar.Tick))

	switch w.below(8) {
	case 0, 1, 2:
		cal = w.holidays(w.below(3))
	case 3, 4:
		from := cal.DateOf(w.now) + calendar.Date(w.below(2))
		w.file.Leave = []organisation.Leave{{
			Officer: drawOne(w, unit.Officers...).ID, From: from, To: from + calendar.Date(w.below(6)),
			Substitute: drawOne(w, "", "em"),
		}}
	case 5: // an officer is replaced
		unit.Officers = slices.Clone(unit.Officers)
		unit.Officers[1].ID += "x"
		w.file.Leave = nil
	case 6: // a unit is replaced
		unit.Succeeds, unit.ID = []string{unit.ID}, unit.ID+"n"
		for k := range w.file.Roles {
			binding := &w.file.Roles[k]
			if j := slices.Index(binding.Units, unit.Succeeds[0]); j >= 0 {
				binding.Units = slices.Clone(binding.Units)
				binding.Units[j] = unit.ID
			}
		}
	case 7:
		w.adopted = (w.adopted + 1) % len(w.versions)
	}
	w.publish(cal)
}

// publish puts w.file and a calendar into force.
func (w *editionWalk) publish(cal *calendar.Calendar) {
	w.file.Procedures = []organisation.Procedure{{Name: w.versions[0].Name, Version: w.adopted + 1}}
	w.now = w.now.Add(calendar.Tick)
	org, err := w.org.With(w.org.Latest().Position()+1, w.now, calendar.Vietnam.Zone(), w.org.DiffFile(&w.file))
	if err != nil {
		w.tb.Fatal(err)
	}
	w.org, w.recorded, w.cals = org, append(w.recorded, w.now), append(w.cals, cal)
	w.now = w.now.Add(calendar.Tick)
}

func (w *editionWalk) migrate(f *walkedCase) {
	if f.m == w.versions[w.adopted] {
		w.adopted = (w.adopted + 1 + w.below(2)) % len(w.versions)
		w.publish(w.CalendarAt(w.now.Add(calendar.Tick)))
	}
	to := w.versions[w.adopted]
	input := &MigrationInput{From: f.m.Version, To: to, By: drawOne(w, "head", "head", "head", "head", "em")}
	states := map[string]string{}
	if was, is := firstState(f.m), firstState(to); was != is && !w.oneIn(6) {
		states[was] = is
	}
	if w.oneIn(4) {
		states[drawOne(w, f.m.States...).Name] = drawOne(w, "", "", drawOne(w, to.States...).Name)
	}
	input.States = journal.NewStateMap(states)

	cmd := &Command{ID: "id", Migration: input}
	w.give(f, cmd, procedure.NeedReason)
	if refusal := w.decide(f, cmd); refusal != nil && len(refusal.Names) > 0 {
		input.WaivedConditions = refusal.Names
		w.decide(f, cmd)
	}
}

// openNext opens an application, which often follows the previous one.
func (w *editionWalk) openNext() {
	c := &casefile.Case{ID: fmt.Sprint("case-", len(w.cases)), District: "d1", Applicant: committed("applicant")}
	f := &walkedCase{m: w.versions[w.adopted], c: c}
	if len(w.family) > 0 && !w.oneIn(4) {
		earlier := w.family[0]
		c.Follows, c.Predecessor = earlier.c.ID, w.predecessorOf(earlier).Predecessor(f.m.Name)
		c.Predecessor.DropUnlessTakenOver(w.CalendarAt(w.now), w.now)
	}

	if w.act(f, journal.EventOpen); f.c.Started() {
		w.cases, w.family = append(w.cases, f), []*walkedCase{f}
		w.deliverMail()
	}
}

func (w *editionWalk) predecessorOf(f *walkedCase) *casefile.PredecessorBuilder {
	builder := &casefile.PredecessorBuilder{Number: f.c.ID, Organisation: w.org}
	for i := range f.entries {
		if err := builder.Step(&f.entries[i]); err != nil {
			w.tb.Fatal(err)
		}
	}
	return builder
}

// decide sends a command, or a sweep if cmd is nil, and records the decision. It returns nil unless cmd is refused.
func (w *editionWalk) decide(f *walkedCase, cmd *Command) *casefile.Refusal {
	if cmd != nil {
		w.noteCommand(f.c.ID, w.now, cmd)
	}
	err := DecideUnder(w.edition, f.m, w, w.org, f.c, cmd, w.now, &w.buf)
	refusal, isRefused := errors.AsType[*casefile.Refusal](err)
	switch {
	case isRefused:
		w.noteRefusal(refusal)
	case err != nil:
		w.noteFailure(err)
		return nil
	}

	f.wake = w.buf.Wake
	for i := range w.buf.Entries {
		encoded := journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i])
		w.entries++
		w.decided = append(w.decided, encoded...)
		_, e, err := journal.DecodeEntry(encoded)
		if err != nil {
			w.tb.Fatal(err)
		}
		if *printWalks {
			text, _ := json.Marshal(e)
			fmt.Printf("entry|%s\n", text)
		}

		if err := casefile.Apply(f.c, &e); err != nil {
			w.tb.Fatal(err)
		}
		if e.Migration != nil {
			f.m = w.versions[f.c.Version-1]
		}
		f.entries = append(f.entries, e)
		w.post(f, &e)
	}
	return refusal
}

// deliverMail delivers most messages at once, some later and out of order, and a few twice.
func (w *editionWalk) deliverMail() {
	var later []func()
	for len(w.mail) > 0 {
		deliver := w.mail[0]
		w.mail = w.mail[1:]
		luck := w.below(12)
		if luck > 1 {
			deliver()
		}
		if luck < 3 {
			later = append(later, deliver)
		}
	}
	w.mail = later
}

func (w *editionWalk) find(id string) *walkedCase {
	if i := slices.IndexFunc(w.cases, func(f *walkedCase) bool { return f.c.ID == id }); i >= 0 {
		return w.cases[i]
	}
	return nil
}

// post queues the messages that the engine would send for e, the newest entry of f.
func (w *editionWalk) post(f *walkedCase, e *journal.Entry) {
	send := func(to string, cmd *Command) {
		cmd.Sender = Sender{Case: f.c.ID, Seq: e.Seq}
		w.mail = append(w.mail, func() {
			if receiver := w.find(to); receiver != nil {
				w.decide(receiver, cmd)
			}
		})
	}

	for _, request := range e.ChildRequests {
		w.mail = append(w.mail, func() { w.openRequested(f, e, &request) })
	}
	for _, notice := range e.Notices {
		cmd := &Command{Event: journal.EventParentEnded, Actor: journal.Parent}
		if notice.Change != "" {
			cmd.Event, cmd.SentAt, cmd.Request.Due = string(notice.Change), e.EffectiveAt(), e.Request.Due
			if e.Kind == journal.Reopened && notice.Change == journal.NoticeSuspends {
				cmd.SentAt = e.Gap.From
			}
		} else if notice.Reopens {
			cmd.Event = journal.EventParentReopened
		}
		send(notice.ID, cmd)
	}

	parent := f.c.Parent.Case
	switch {
	case e.Kind == journal.Corrected:
		for _, passed := range PassOn(f.m, f.c, e) {
			send(passed.To.Case, &Command{Event: journal.EventCorrect, Actor: journal.Engine, Passed: &passed})
		}
	case e.Kind == journal.Excluded:
		for i := range f.c.Children {
			send(f.c.Children[i].ID, &Command{Event: journal.EventExclude, Actor: journal.Parent, Officer: e.Officer})
		}
	case e.Kind == journal.Erased && e.Actor != journal.Engine:
		for _, relative := range f.c.Relatives() {
			send(relative.Case, &Command{Event: journal.EventErase, Actor: journal.Engine, Documents: e.Documents})
		}
	case e.Kind == journal.Transferred && w.oneIn(3): // the other district declines the case
		send(f.c.ID, &Command{Event: journal.EventReopen, Actor: journal.Engine})
	case e.Kind == journal.Transferred:
		w.mail = append(w.mail, func() { w.openTransferred(f, e) })
	case parent == "":
	case e.Kind == journal.Reopened:
		send(parent, &Command{Event: journal.EventChildReopened, Actor: journal.Engine})
	case e.Outcome != "":
		end := &ChildEnd{
			Case: f.c.ID, State: f.c.State, Outcome: e.Outcome, At: e.EffectiveAt(), Data: slices.Clone(f.c.Data),
			Documents: slices.Clone(f.c.Documents), Reason: e.Reason, IsSilent: e.IsSilence, Followed: e.Child.Followed,
		}
		if e.Kind == journal.Moved && e.Actor == journal.Parent {
			end.Event = e.Event
		}
		send(parent, &Command{Event: journal.EventChildEnded, Actor: journal.Engine, End: end})
	case e.Kind == journal.Notified && e.Event == journal.EventParentEnded:
		reply := &NoticeReply{Case: f.c.ID, Event: e.Child.Event}
		send(parent, &Command{Event: journal.EventChildNotified, Actor: journal.Engine, Reply: reply})
	}
}

// openRequested opens the child that entry e of a parent requests, unless the child's district declines it.
func (w *editionWalk) openRequested(parent *walkedCase, e *journal.Entry, request *journal.ChildRequest) {
	if w.find(request.ID) != nil {
		return
	}
	f := &walkedCase{c: &casefile.Case{
		ID: request.ID, District: request.District, Applicant: parent.c.Applicant,
		Parent: journal.CaseRef{Case: parent.c.ID, District: parent.c.District},
		Limit:  request.Limit, Balance: request.Balance, AtDesk: request.AtDesk, Askers: request.Askers,
	}}
	if _, name := procedure.SplitRequest(request.Procedure); name == "" {
		f.m = machine(w.tb, request.Procedure)
	} else {
		f.m = cmp.Or(parent.m.Request(name), w.versions[0].Request(name), w.versions[2].Request(name))
	}
	if request.IsSteps {
		f.c.AskedUnit = request.Unit
	}

	cmd := &Command{
		Event: journal.EventOpen, Actor: journal.Parent, Unit: request.Unit, Documents: request.Documents,
		Classes: request.Classes,
	}
	for i := range request.Data {
		cmd.Inputs = append(cmd.Inputs, request.Data[i].Input())
	}
	if !request.InOtherDistrict || !w.oneIn(5) {
		w.decide(f, cmd)
	}
	if f.c.Started() {
		w.cases, w.family = append(w.cases, f), append(w.family, f)
		return
	}
	end := &ChildEnd{Case: request.ID, Outcome: procedure.Cancelled, At: e.At, IsDeclined: true}
	w.decide(parent, &Command{Event: journal.EventChildEnded, Actor: journal.Engine, End: end})
}

// openTransferred opens the case that continues the one which entry e has transferred.
func (w *editionWalk) openTransferred(earlier *walkedCase, e *journal.Entry) {
	if w.find(e.TransferredTo.Case) != nil || earlier.c.EndingSeq() != e.Seq {
		return
	}
	predecessor := w.predecessorOf(earlier).Predecessor(earlier.m.Name)
	f := &walkedCase{m: earlier.m, c: &casefile.Case{
		ID: e.TransferredTo.Case, District: e.TransferredTo.District, Applicant: earlier.c.Applicant,
		Predecessor: predecessor.ForOtherDistrict(), Origin: earlier.c.Application(earlier.c.ID),
	}}
	w.decide(f, &Command{
		Event: journal.EventOpen, Actor: journal.Engine, Classes: earlier.c.Classes, Data: earlier.c.Data,
		Documents: earlier.c.Documents, Inputs: []journal.Input{{Name: procedure.NeedReason, Commitment: e.Reason}},
	})
	if f.c.Started() {
		w.cases, w.family = append(w.cases, f), []*walkedCase{f}
	}
}
