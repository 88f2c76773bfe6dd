package decider

import (
	"cmp"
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
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
)

// editionWalk plays a district at random under one edition of the rules. It opens cases of one procedure one after
// another, sends commands to them and to their children, delivers the messages between them, and changes the district's
// configuration. The same seed gives the same walk for ever, because the numbers come straight from a PCG, whose
// algorithm is fixed. Commands are not drawn from forms, so a change to a form does not change what is decided.
type editionWalk struct {
	*office // the district's organisation and calendars
	walkRecord

	edition  int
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
	ledger  casefile.OriginalDueLedger
	wake    time.Time
	shown   int64 // the last entry after which the case was recorded
}

// walkedTexts holds the procedures of the walks that are not in testdata.
var walkedTexts = map[string]string{
	"accepted": accepted, "banner": banner, "boundary": boundary, "complaint": complaint, "kiosk": kiosk,
	"limits": limitedKiosk, "market": market, "notice": noticeProcedure, "posting": posting,
	"promise": survey, "remote": surveyProcedure, "shed": shed, "surveyed": surveyed,
}

var walkedVersions = map[string][]*procedure.Machine{}

// versionsToWalk compiles three versions of a procedure. Version 2 allows 2 more working days. Version 3 has the
// original limits, renames the first state, and follows the comments in the text that mention it.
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
func newEditionWalk(tb testing.TB, edition int, name string, seed int) *editionWalk {
	w := &editionWalk{
		edition: edition, versions: versionsToWalk(tb, name), now: at("2026-03-02 09:00"),
		random: rand.NewPCG(uint64(seed*100+edition), uint64(crc32.ChecksumIEEE([]byte(name)))),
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
		w.showChanged()
	}
	for _, f := range w.cases {
		w.showWhatIf(f)
	}
}

func (w *editionWalk) showChanged() {
	for _, f := range w.family {
		if f.shown != f.c.Seq {
			f.shown = f.c.Seq
			w.showCase(f)
		}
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
	for _, f := range w.family {
		w.show("behind", IsBehindConfigLog(w, w.org, f.c, w.now))
	}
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
	var builder *casefile.PredecessorBuilder
	if len(w.family) > 0 && !w.oneIn(4) {
		earlier := w.family[0]
		builder = w.predecessorOf(earlier)
		c.Follows, c.Predecessor = earlier.c.ID, builder.Predecessor(f.m.Name)
		c.Predecessor.DropUnlessTakenOver(w.CalendarAt(w.now), w.now)
	}

	if w.act(f, journal.EventOpen); f.c.Started() {
		if builder != nil {
			w.show("follows", builder.Matches(&f.entries[0], w.CalendarAt(w.now)))
		}
		w.cases, w.family = append(w.cases, f), []*walkedCase{f}
		w.deliverMail()
		w.showChanged()
	}
}

func (w *editionWalk) predecessorOf(f *walkedCase) *casefile.PredecessorBuilder {
	builder := &casefile.PredecessorBuilder{Number: f.c.ID, Organisation: w.org}
	for i := range f.entries {
		if err := builder.Step(&f.entries[i]); err != nil {
			w.tb.Fatal(err)
		}
	}
	w.show("as a predecessor", builder.Predecessor("another-procedure"))
	return builder
}

// drawEvent returns an event that is likely to be possible.
func (w *editionWalk) drawEvent(f *walkedCase) string {
	c := f.c
	var transitions []string
	for _, trans := range f.m.State(c.State).Transitions {
		ends := !slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool {
			return b.To == "" || !f.m.State(b.To).Final()
		})
		if isManual(trans) && (!ends || w.oneIn(3)) {
			transitions = append(transitions, trans.Event)
		}
	}

	switch {
	case w.oneIn(7):
		return drawOne(w, builtins...).event
	case w.oneIn(40):
		return drawOne(w, f.m.Events...).Name
	case c.Pending != nil && !w.oneIn(3):
		return drawOne(w, journal.EventConfirm, journal.EventConfirm, journal.EventConfirm, journal.EventDecline)
	case c.HasMissedLimit() && c.ResultTransition(f.m).Seq > 0 && w.oneIn(2):
		return journal.EventReadyEarlier
	case c.MayTakeBack(w.now) && w.oneIn(6):
		return journal.EventTakeBack
	case c.Ended():
		return drawOne(w, journal.EventReopen, journal.EventReopen, journal.EventReopen, journal.EventCorrect,
			journal.EventReceivedEarlier, journal.EventErase)
	case c.Suspended() && w.oneIn(2):
		return journal.EventResume
	case c.Supplied && w.oneIn(2):
		return journal.EventHandBack
	case slices.ContainsFunc(c.Children, func(ch casefile.Child) bool { return ch.Open() }) && w.oneIn(3):
		return drawOne(w, journal.EventRequestAsk, journal.EventRequestExtend, journal.EventRequestRecall)
	case f.m.Confidential && w.oneIn(5):
		return drawOne(w, journal.EventAdmit, journal.EventExclude)
	case len(transitions) > 0 && !w.oneIn(3):
		return drawOne(w, transitions...)
	}
	switch f.entries[len(f.entries)-1].Event {
	case journal.EventAsk, journal.EventReturnAnswer:
		return journal.EventExplain
	case journal.EventExplain:
		return drawOne(w, journal.EventAcceptAnswer, journal.EventReturnAnswer)
	}
	return drawOne(w, journal.EventCorrect, journal.EventCorrect, journal.EventCorrect, journal.EventReceivedEarlier,
		journal.EventReceivedEarlier, journal.EventVoid, journal.EventVoid, journal.EventClaim, journal.EventAssign,
		journal.EventForward, journal.EventForward, journal.EventRequestAsk, journal.EventTransfer, journal.EventAsk)
}

// act sends an event as a persistent clerk would. It mends the fields that a refusal names, and lets somebody else try
// if the actor may not send the event.
func (w *editionWalk) act(f *walkedCase, event string) {
	cmd := w.drawCommand(f, event)
	actors := w.likelyActors(f, event)
	cmd.Actor, actors = actors[0], actors[1:]
	for mended := 0; ; {
		before := *f // the forms are for the case as the command found it
		before.c = f.c.Clone()
		refusal := w.decide(f, cmd)
		if refusal == nil && len(w.buf.Candidates) > 0 {
			w.note("candidates", w.buf.Candidates)
		}

		switch {
		case refusal == nil, mended == 3, len(actors) == 0,
			len(refusal.Fields) == 0 && refusal.Code != casefile.CodeNotYours:
			w.showForms(&before, cmd)
			return
		case len(refusal.Fields) > 0:
			if mended++; mended == 1 {
				w.showForms(&before, cmd)
			}
			for _, field := range refusal.Fields {
				if w.omit(cmd, field.Key); field.Problem != casefile.NotAccepted {
					w.give(f, cmd, field.Key)
				}
			}
		default:
			cmd.Actor, cmd.For, actors = actors[0], "", actors[1:]
		}
	}
}

// likelyActors lists who might send an event, sometimes after somebody who has nothing to do with the case.
func (w *editionWalk) likelyActors(f *walkedCase, event string) (actors []string) {
	view := w.org.At(w.now)
	if w.oneIn(4) {
		actors = append(actors, drawOne(w, drawOne(w, view.People()...), journal.Applicant, "em", "head"))
	}
	addUnit := func(id string) {
		if unit := view.Unit(view.CurrentUnit(id)); unit != nil {
			first := w.below(len(unit.Officers))
			actors = append(actors, unit.Officers[first].ID, unit.Officers[len(unit.Officers)-1-first].ID)
		}
	}

	if trans := w.transitionFor(f, event); trans != nil {
		switch by := drawOne(w, trans.By...); by {
		case journal.Applicant:
			actors = append(actors, by)
		default:
			addUnit(drawOne(w, view.BoundUnits(f.m.Name, by)...))
		}
	}
	if n := len(f.entries); n > 0 && (event == journal.EventTakeBack || event == journal.EventReopen) {
		if last := f.entries[n-1].Actor; journal.IsPerson(last) {
			actors = append(actors, last)
		}
	}
	if journal.IsAnswerToRequest(event) && w.oneIn(2) {
		actors = append(actors, "head")
	}
	addUnit(cmp.Or(f.c.Assignee.Unit, f.c.Fold.FinalUnit))
	if f.c.Started() {
		addUnit(f.entries[0].Assignee.Unit)
	}
	addUnit(drawOne(w, view.BoundUnits(f.m.Name, "desk")...))
	return append(actors, "head")
}

// transitionFor returns nil if event is no transition from the state of f.
func (w *editionWalk) transitionFor(f *walkedCase, event string) *procedure.Transition {
	if !f.c.Started() {
		return f.m.Open
	}
	return f.m.State(f.c.State).Transition(event)
}

// drawCommand returns a command without an actor. Its input is usually plausible.
func (w *editionWalk) drawCommand(f *walkedCase, event string) *Command {
	cmd := &Command{ID: "id", Event: event, Classes: drawOne(w, nil, []string{"remote"})}
	if w.oneIn(3) {
		way := drawOne(w, "", procedure.ResultByPost, procedure.ResultOnline)
		cmd.Recipient = &Recipient{ResultBy: way, HasAddress: w.oneIn(2), MayDownload: !w.oneIn(4)}
	}
	if trans := w.transitionFor(f, event); trans != nil {
		w.fillTransition(f, cmd, trans)
	} else {
		w.fillBuiltin(f, cmd)
	}

	switch w.below(80) {
	case 0, 1, 2:
		cmd.Expect = f.c.Seq + 1 - int64(w.below(4))
	case 3, 4, 5:
		cmd.For = drawOne(w, journal.Applicant, drawOne(w, w.file.Leave...).Officer)
	case 6:
		cmd.IsUnwitnessed = true
	case 7:
		cmd.Disabled = []string{event}
	case 8, 9:
		cmd.NumberTakenBy = "another"
	case 10:
		cmd.IsFollowed, cmd.IsInTransit, cmd.IsOriginalVoided, cmd.HasOtherApplicant = true, true, true, true
	case 11:
		cmd.FieldErrors = []casefile.FieldError{{Key: w.drawName(f), Problem: casefile.Invalid}}
	case 12, 13, 14:
		w.give(f, cmd, drawOne(w, w.drawName(f), casefile.StatedName, casefile.UnitName, procedure.NeedLacks,
			casefile.ExtendPrefix+sla.StepTimer))
	case 15, 16, 17:
		w.omit(cmd, drawOne(w, cmd.Inputs...).Name)
	case 18, 19, 20, 21:
		if len(cmd.Documents) > 0 {
			cmd.Unchanged = []string{cmd.Documents[0].Name}
		}
	case 22, 23:
		if len(cmd.Inputs) > 0 {
			cmd.Inputs[0].Text = drawOne(w, "", "-1", "nonsense")
		}
	}
	return cmd
}

func (w *editionWalk) fillTransition(f *walkedCase, cmd *Command, trans *procedure.Transition) {
	for _, need := range slices.Concat(trans.Needs, drawOne(w, trans.Branches...).Needs, trans.Contact) {
		if !need.Optional || w.oneIn(2) {
			w.give(f, cmd, need.Name)
		}
	}
	for _, extension := range trans.Extends {
		if w.oneIn(2) {
			w.give(f, cmd, casefile.ExtendPrefix+extension.Timer)
		}
	}
	if f.c.Wait == procedure.WaitsForApplicant && w.oneIn(2) {
		w.give(f, cmd, casefile.StatedName)
	}
	for _, name := range f.c.Lacks {
		if f.c.Wait == procedure.WaitsForApplicant && !w.oneIn(4) {
			w.give(f, cmd, name)
		}
	}
	if !f.c.Started() && len(cmd.Documents) > 0 && w.oneIn(5) { // an incomplete application
		cmd.Lacks, cmd.Documents = []string{cmd.Documents[0].Name}, cmd.Documents[1:]
	}
	if w.oneIn(10) {
		w.give(f, cmd, casefile.OfficerName)
	}
	if w.oneIn(2) {
		cmd.AssignedOfficer = w.drawOfficer(f, cmd)
	}
}

func (w *editionWalk) fillBuiltin(f *walkedCase, cmd *Command) {
	keys := []string{procedure.NeedReason}
	switch cmd.Event {
	case journal.EventClaim, journal.EventRelease, journal.EventResume, journal.EventTakeBack:
		keys = nil
	case journal.EventAssign, journal.EventAsk, journal.EventAdmit, journal.EventExclude:
		keys = append(keys, casefile.OfficerName)
	case journal.EventForward:
		keys = append(keys, casefile.UnitName)
	case journal.EventTransfer:
		cmd.District = drawOne(w, "d2", "d2", "d1", "")
	case journal.EventHandBack:
		keys = append(keys, procedure.NeedLacks)
	case journal.EventErase:
		cmd.Documents = []journal.Document{cmp.Or(drawOne(w, f.c.Documents...), journal.Document{Name: "note"})}
	case journal.EventAnswer:
		for range w.below(3) {
			e := drawOne(w, f.entries...)
			cmd.Questions = append(cmd.Questions, journal.Question{
				Indicator: "stalled", Evidence: []int64{e.Seq}, Parties: []journal.Assignee{e.Assignee},
			})
		}
	case journal.EventRequestAsk, journal.EventRequestExtend, journal.EventRequestRecall:
		keys = append(keys, casefile.RequestName)
		if cmd.Event != journal.EventRequestRecall && w.oneIn(2) {
			keys = append(keys, casefile.RequestDue)
		}
	case journal.EventCorrect:
		keys = append(keys, drawOne(w, w.drawCorrected(f)...))
	case journal.EventReceivedEarlier, journal.EventReadyEarlier:
		keys = append(keys, casefile.StatedName)
	case journal.EventVoid:
		cmd.DuplicateOf = drawOne(w, "", "", "", "original")
	case journal.EventReopen:
		if before := f.c.BeforeEnding(); before != nil && before.Wait == procedure.WaitsForApplicant && w.oneIn(2) {
			keys = append(append(keys, casefile.StatedName), before.Lacks...)
		}
	case journal.EventRule:
		ruling := journal.Ruling{From: w.drawPast(f), To: drawOne(w, w.now, w.now, w.drawPast(f))}
		ruling.Charge = drawOne(w, "", drawOne(w, f.entries...).Assignee.Unit)
		ruling.HeldBy = drawOne(w, "", "", f.c.Assignee.Officer)
		if w.oneIn(4) {
			ruling = journal.Ruling{Revokes: drawOne(w, f.entries...).Seq}
		}
		cmd.Ruling = &RulingInput{Ruling: ruling}
	}
	for _, key := range keys {
		w.give(f, cmd, key)
	}

	if cmd.Event == journal.EventReceivedEarlier || f.c.PendingReceipt() != nil {
		stated := cmd.Stated
		if stated.IsZero() && f.c.PendingReceipt() != nil {
			stated = f.c.PendingReceipt().Stated
		}
		cmd.Versions = ReceiptVersions{w.otherVersion(f, stated), w.otherVersion(f, f.c.Opened)}
	}
}

// otherVersion returns the version that was in force at a time, or nil if f runs it already.
func (w *editionWalk) otherVersion(f *walkedCase, then time.Time) *procedure.Machine {
	if version := w.org.At(then).Version(f.m.Name); version > 0 && version != f.m.Version {
		return w.versions[version-1]
	}
	return nil
}

// drawCorrected lists what a correction might replace in f.
func (w *editionWalk) drawCorrected(f *walkedCase) []string {
	keys := []string{w.drawName(f), drawOne(w, f.c.Documents...).Name}
	for i := range f.c.Data {
		keys = append(keys, f.c.Data[i].Name)
	}
	for i := range f.entries {
		for _, change := range f.entries[i].TimerChanges {
			if change.Kind == sla.Extend {
				keys = append(keys, casefile.ExtendPrefix+change.Timer, casefile.ExtendPrefix+change.Timer)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return key == "" })
}

// drawName returns the name of one of the procedure's fields or documents, or "".
func (w *editionWalk) drawName(f *walkedCase) string {
	return drawOne(w, drawOne(w, f.m.Fields...).Name, drawOne(w, f.m.Documents...).Name)
}

// drawPast returns a time that an officer might state: mostly a recent one, or that of an entry or a due date.
func (w *editionWalk) drawPast(f *walkedCase) time.Time {
	entry := drawOne(w, f.entries[max(0, len(f.entries)-4):]...)
	due := drawOne(w, f.c.Timers...).Due
	base := cmp.Or(drawOne(w, w.now, entry.At, f.c.StepTimer.Started, f.c.Opened, due), w.now)
	day := 24 * time.Hour
	return base.Add(drawOne(w, 0, calendar.Tick, -calendar.Tick, -time.Minute, -time.Hour, -day, -3*day))
}

func (w *editionWalk) drawOfficer(f *walkedCase, cmd *Command) string {
	view := w.org.At(w.now)
	if unit := view.Unit(w.drawUnit(f, cmd)); unit != nil && !w.oneIn(5) {
		return drawOne(w, unit.Officers...).ID
	}
	return drawOne(w, view.People()...)
}

// drawUnit returns a unit that is likely to be able to get the case.
func (w *editionWalk) drawUnit(f *walkedCase, cmd *Command) string {
	state := f.m.State(f.c.State)
	switch trans := w.transitionFor(f, cmd.Event); {
	case trans != nil:
		state = f.m.State(drawOne(w, trans.Branches...).To)
	case cmd.Event == journal.EventAssign:
		return f.c.Assignee.Unit
	case cmd.Event == journal.EventRequestAsk:
		state = nil
	}
	if state == nil || w.oneIn(4) {
		return drawOne(w, w.file.Units[2:]...).ID
	}
	return drawOne(w, w.org.At(w.now).BoundUnits(f.m.Name, state.Owner)...)
}

// omit removes from a command the input that a form or a refusal calls key.
func (w *editionWalk) omit(cmd *Command, key string) {
	cmd.Inputs = slices.DeleteFunc(cmd.Inputs, func(in journal.Input) bool { return in.Name == key })
	cmd.Documents = slices.DeleteFunc(cmd.Documents, func(d journal.Document) bool { return d.Name == key })
	cmd.Amounts = slices.DeleteFunc(cmd.Amounts, func(a Amount) bool { return casefile.ExtendPrefix+a.Timer == key })
	cmd.Units = slices.DeleteFunc(cmd.Units, func(u ChildUnit) bool { return casefile.UnitPrefix+u.Child == key })
	cmd.FieldErrors = nil
	switch key {
	case procedure.NeedLacks:
		cmd.Lacks, cmd.ExtraDocuments = nil, nil
	case casefile.UnitName:
		cmd.Unit, cmd.Request.Unit = "", ""
	case casefile.OfficerName:
		cmd.Officer = ""
	case casefile.StatedName:
		cmd.Stated = time.Time{}
	case casefile.RequestDue:
		cmd.Request.Due = 0
	}
}

// give sets a new value for the input that a form or a refusal calls key.
func (w *editionWalk) give(f *walkedCase, cmd *Command, key string) {
	w.omit(cmd, key)
	fresh := committed(fmt.Sprint("value ", w.below(1000)))
	day := w.CalendarAt(w.now).DateOf(w.now) + calendar.Date(w.below(16)-1)
	switch field := f.m.Field(key); {
	case field != nil:
		input := journal.Input{Name: key, Text: w.drawValue(field, day)}
		if field.Personal {
			input.Commitment = fresh
		}
		cmd.Inputs = append(cmd.Inputs, input)
	case f.m.Document(key) != nil || f.c.HasExtraDocument(key):
		files := drawOne(w, "", journal.Files("").With(fresh), journal.Files("").With(fresh))
		cmd.Documents = append(cmd.Documents, journal.Document{Name: key, Commitment: fresh, Files: files})
	case key == procedure.NeedReason:
		cmd.Inputs = append(cmd.Inputs, journal.Input{Name: key, Commitment: fresh})
	case key == procedure.NeedLacks && (len(f.m.Documents) == 0 || w.oneIn(4)):
		name := journal.ExtraDocumentName(f.c.ExtraDocuments + 1)
		cmd.Lacks, cmd.ExtraDocuments = []string{name}, []journal.Document{{Name: name, Commitment: fresh}}
	case key == procedure.NeedLacks:
		cmd.Lacks = slices.Compact([]string{drawOne(w, f.m.Documents...).Name, f.m.Documents[0].Name}[:1+w.below(2)])
	case key == casefile.UnitName && journal.ManagesRequest(cmd.Event):
		cmd.Request.Unit = w.drawUnit(f, cmd)
	case key == casefile.UnitName:
		cmd.Unit = w.drawUnit(f, cmd)
	case key == casefile.OfficerName:
		cmd.Officer = w.drawOfficer(f, cmd)
	case key == casefile.StatedName && cmd.Event == journal.EventReceivedEarlier:
		cmd.Stated = f.c.Opened.Add(-drawOne(w, 0, calendar.Tick, time.Hour, 8*time.Hour, 24*time.Hour, 96*time.Hour))
	case key == casefile.StatedName && cmd.Event == journal.EventReadyEarlier:
		result, due := f.c.ResultTransition(f.m), drawOne(w, f.c.Timers...).Due
		cmd.Stated = drawOne(w, result.Unfinished, result.At.Add(-calendar.Tick), due, due, w.drawPast(f))
	case key == casefile.StatedName:
		cmd.Stated = w.drawPast(f)
	case key == casefile.AnswerName:
		cmd.Answer = f.c.Seq - int64(w.below(2))
	case key == casefile.RequestName:
		cmd.Request.Name = cmp.Or(drawOne(w, f.c.Children...).Name, procedure.AdvisoryRequest)
		if cmd.Event == journal.EventRequestAsk && w.oneIn(2) {
			cmd.Request.Name = cmp.Or(drawOne(w, f.m.State(f.c.State).Opens...).Name, procedure.AdvisoryRequest)
		}
	case key == casefile.RequestDue:
		cmd.Request.Due = day
	case strings.HasPrefix(key, casefile.ExtendPrefix):
		days := Amount{Limit: calendar.Limit{N: int64(1 + w.below(4)), Unit: calendar.WorkingDay}}
		amount := drawOne(w, days, days, Amount{Until: day}, Amount{})
		amount.Timer = strings.TrimPrefix(key, casefile.ExtendPrefix)
		cmd.Amounts = append(cmd.Amounts, amount)
	case strings.HasPrefix(key, casefile.UnitPrefix):
		child := strings.TrimPrefix(key, casefile.UnitPrefix)
		unit := drawOne(w, w.org.At(w.now).BoundUnits(f.m.Name, roleOfChild(f.m, child))...)
		cmd.Units = append(cmd.Units, ChildUnit{child, unit})
	}
}

func roleOfChild(m *procedure.Machine, name string) string {
	for _, state := range m.States {
		for i := range state.Opens {
			if state.Opens[i].Name == name {
				return state.Opens[i].At
			}
		}
	}
	return ""
}

func (w *editionWalk) drawValue(field *procedure.Field, day calendar.Date) string {
	switch field.Type {
	case procedure.Integer, procedure.Money:
		return drawOne(w, "0", "2", "3", "6", "7", "9", "13", "21", "101")
	case procedure.Boolean:
		return drawOne(w, "true", "false")
	case procedure.Date:
		return day.String()
	case procedure.Instant:
		return w.now.Add(time.Duration(w.below(9)) * 12 * time.Hour).Format(time.RFC3339Nano)
	case procedure.Enum:
		return drawOne(w, field.Values...)
	case procedure.PersonalNumber:
		return "001200000001"
	case procedure.District:
		return drawOne(w, "d1", "d2", "d2", "d3")
	}
	return drawOne(w, "AB", "CD", "EFGH", "other")
}

// decide sends a command, or a sweep if cmd is nil, and records the decision. It returns nil unless cmd is refused.
func (w *editionWalk) decide(f *walkedCase, cmd *Command) *casefile.Refusal {
	if cmd != nil {
		w.note("send", f.c.ID, w.now, cmd.Actor, cmd.Event)
	}
	err := DecideUnder(w.edition, f.m, w, w.org, f.c, cmd, w.now, &w.buf)
	refusal, isRefused := errors.AsType[*casefile.Refusal](err)
	switch {
	case isRefused:
		w.refusals++
		w.note("refused", refusal.Code, refusal.Fields)
		w.show("refusal", refusal)
	case err != nil:
		w.note("failed", errors.Is(err, ErrNotRelated))
		return nil
	}

	f.wake = w.buf.Wake
	w.show("wake", f.wake)
	for i := range w.buf.Entries {
		encoded := journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i])
		w.entries++
		w.decided = append(w.decided, encoded...)
		_, e, err := journal.DecodeEntry(encoded)
		if err != nil {
			w.tb.Fatal(err)
		}
		if *printWalks {
			fmt.Printf("%s", appendRecordLine(nil, "entry", []any{e}))
		}

		w.show("replayed as", CommandOf(f.m, f.c, &e))
		if err := casefile.Apply(f.c, &e); err != nil {
			w.tb.Fatal(err)
		}
		if e.Migration != nil {
			f.m = w.versions[f.c.Version-1]
		}
		f.entries = append(f.entries, e)
		w.show("attested by", f.ledger.Step(f.c, &e))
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
	builder := w.predecessorOf(earlier)
	predecessor := builder.Predecessor(earlier.m.Name)
	f := &walkedCase{m: earlier.m, c: &casefile.Case{
		ID: e.TransferredTo.Case, District: e.TransferredTo.District, Applicant: earlier.c.Applicant,
		Predecessor: predecessor.ForOtherDistrict(), Origin: earlier.c.Application(earlier.c.ID),
	}}
	w.decide(f, &Command{
		Event: journal.EventOpen, Actor: journal.Engine, Classes: earlier.c.Classes, Data: earlier.c.Data,
		Documents: earlier.c.Documents, Inputs: []journal.Input{{Name: procedure.NeedReason, Commitment: e.Reason}},
	})
	if f.c.Started() {
		w.show("follows", builder.Matches(&f.entries[0], w.CalendarAt(w.now)))
		w.cases, w.family = append(w.cases, f), []*walkedCase{f}
	}
}
