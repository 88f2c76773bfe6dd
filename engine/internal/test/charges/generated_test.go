package charges

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
)

// See [ward.play] for the notation of stories.

func init() { testenv.FixProperties(8) }

// totalMinutes is the limit of a generated case. It is short, so that many cases are late, and odd, so that a timer is
// hardly ever stopped just as it runs out.
const totalMinutes = 3607

// The procedure and the ward, as the count knows them.
var (
	allowedHours = map[string]int{"check": 8, "examine": 32, "tax": 24, "survey": 24, "sign": 16, "stamp": 8}
	firstStaff   = map[string][]string{
		"desk": {"dao", "em"}, "land": {"an", "binh", "cuc"}, "works": {"giang", "hai"},
		"board": {"chair"}, "registry": {"kim"}, "fire": {"lam"},
	}
	// transitions lists the commands of each step. One that is listed twice is twice as likely.
	transitions = map[string][]string{
		"check": {"pass unit=land", "pass unit=works"},
		"examine": {
			"submit", "consult", "consult", "refer", "ask lacks=plan reason", "prolong reason", "suspend reason",
			"forward unit=land reason", "forward unit=works reason", "claim", "release",
		},
		"opinions": {"proceed"},
		"tax":      {"assessed"},
		"survey":   {"surveyed"},
		"lacking":  {"supplied plan"},
		"sign":     {"sign", "back reason", "back reason", "back reason"},
		"stamp":    {"issue"},
	}
)

// licenceWithSurvey lets the examiner send the case to the fire service for a step, and submit a corrected area.
var licenceWithSurvey = edited(licenceWithArea,
	"      refer: {", "      send: {title: Send for a survey, to: survey}\n      refer: {",
	"  lacking:\n", `  survey:
    owner: expert
    duty: Await the survey
    at: fire
    steps: {measure: {owner: fire, duty: Measure, within: 24 working hours}}
    within: 24 working hours
    transitions:
      surveyed: {title: Surveyed, to: sign}
  lacking:
`)

// absence is an officer's leave, in working minutes, from when it was entered.
type absence struct {
	from, to      int
	hasSubstitute bool
}

// generator does random things to a case, and fills in the sheet of the count as it goes. It asks the engine only
// whether a command was accepted, and in which step and with whom the case is.
type generator struct {
	*ward
	random *rapid.T
	// did has the names of the things that have happened to the case.
	did map[string]bool

	now   int
	sheet sheet
	visit *visit
	gaps  int
	// open has the requests that have not ended, by name. It is nil until the case asks for its opinions.
	open map[string]*sheet

	run, extension int
	isSuspended    bool
	isResolved     bool
	received       int
	// stint counts the starts of the step timer, and started is the last.
	stint   int
	started time.Time
	// overdue has the minutes for which each holder has had the case after the step timer's due date.
	overdue tally

	file   string
	leaves string
	staff  map[string][]string
	absent map[string]absence
}

func newGenerator(t *rapid.T, procedure string) *generator {
	total := fmt.Sprint(totalMinutes, " working minutes")
	g := &generator{
		ward:    newWardAskingProvince(t, edited(procedure, "88 working hours", total)),
		random:  t,
		did:     map[string]bool{},
		run:     1,
		overdue: tally{},
		file:    askingProvince,
		staff:   maps.Clone(firstStaff),
		absent:  map[string]absence{},
	}

	g.pass(g.someMinutes())
	g.received = g.now
	g.must(g.do("em open"))
	g.enter("check")
	return g
}

func (g *generator) pick(list ...string) string { return list[g.number(len(list))] }

// number returns one of 0 to n-1. Rapid prefers small numbers, so its draw is scattered.
func (g *generator) number(n int) int {
	return int(rapid.Uint64().Draw(g.random, "number") * 0x9E3779B97F4A7C15 >> 33 % uint64(n))
}

// someMinutes returns up to 2, 16 or 45 hours.
func (g *generator) someMinutes() int { return 1 + g.number([]int{120, 960, 2700}[g.number(3)]) }

func hourOf(minute int) string { return fmt.Sprint(float64(minute) / 60) }

// try sends a command, and reports whether it was accepted.
func (g *generator) try(format string, args ...any) bool {
	err := g.do(fmt.Sprintf(format, args...))
	g.random.Logf("%d: %s: %v", g.now, fmt.Sprintf(format, args...), err)
	if !errors.Is(err, errs.ErrRefused) {
		g.must(err)
	}
	return err == nil
}

// correct makes a correction, which a head confirms if that is needed.
func (g *generator) correct(command string) bool {
	if !g.try("%s reason", command) {
		return false
	}
	if g.history().Case.Pending != nil {
		g.must(g.do("head correction.confirm"))
	}
	return true
}

// pass advances the clock, and returns the minute at which it stood before. It never stops at the start of a session,
// because a case could then be late by zero working time.
func (g *generator) pass(minutes int) (from int) {
	from = g.now
	g.now += minutes
	if g.now%minutesPerSession == 0 {
		g.now++
	}
	g.advance(g.now)
	return from
}

// note puts the minutes since from on the sheets, as the case stands now.
func (g *generator) note(from int) {
	c := g.history().Case
	assignee, timer := c.Assignee, &c.StepTimer
	if !timer.Started.Equal(g.started) {
		g.stint, g.started = g.stint+1, timer.Started
	}
	holder := assignee.Unit
	if staff := g.staff[holder]; assignee.Officer != "" || len(staff) == 1 {
		holder += "/" + cmp.Or(assignee.Officer, staff[0])
	}

	for at := from; at < g.now; at++ {
		// A holder who has used up their own limit is shown one more minute.
		if !timer.Due.IsZero() && (instant(at+1).After(timer.Due) || timer.Limit.N == 1) {
			g.overdue[holder]++
		}

		m := minute{at: at, visit: g.visit, run: g.run, extension: g.extension, holder: holder, stint: g.stint}
		m.timed = strings.TrimSuffix(c.Fold.Turn.Unit+"/"+c.Fold.Turn.Officer, "/")
		switch {
		case g.isSuspended || g.visit.step == "lacking":
			m.reason = "waiting"
			m.run = 0
		case g.visit.step == "tax":
			m.reason = "outside"
			m.party, m.holder = "tax office", "tax office"
		case g.visit.step == "opinions", g.visit.step == "survey" && !g.visit.isRecalled:
			m.reason = "asked"
		default:
			m.staff = g.staff[assignee.Unit]
			g.noteWhoHas(&m)
			m.heldBy = m.officer
		}
		g.sheet.minutes = append(g.sheet.minutes, m)
		g.noteRequests(at)
	}
}

// noteRequests puts a minute on the sheets of the open requests, unless they are suspended with their case.
func (g *generator) noteRequests(at int) {
	if g.isSuspended {
		return
	}

	for name, request := range g.open {
		if g.visit.step == "opinions" && !slices.Contains(request.waits, g.visit) {
			request.waits = append(request.waits, g.visit)
		}

		m := minute{at: at, visit: opinion, reason: "unassigned", party: request.askedUnit, holder: request.askedUnit}
		if name == "fire" {
			m.holder, m.staff = "fire/lam", g.staff["fire"]
			g.noteWhoHas(&m)
			m.heldBy = m.officer
		}

		isProvinceClosed := at/minutesPerDay == 5
		if name == "fire" || !isProvinceClosed {
			request.minutes = append(request.minutes, m)
		}
	}
}

// opinion is the only visit of every request.
var opinion = &visit{step: "asked", allowed: 24 * 60}

// noteGap records a gap on the sheet: a period in which the journal showed nobody at work. The gap replaces any minutes
// that the sheet already has for that period.
func (g *generator) noteGap(from, to int, reason, party string, run int) {
	g.gaps++
	var gap []minute
	for at := from; at < to; at++ {
		gap = append(gap, minute{at: at, reason: reason, party: party, gap: g.gaps, run: run})
		if from >= g.received {
			gap[len(gap)-1].extension = g.extension
		}
	}

	kept := slices.DeleteFunc(g.sheet.minutes, func(m minute) bool { return from <= m.at && m.at < to })
	g.sheet.minutes = append(kept, gap...)
	slices.SortFunc(g.sheet.minutes, func(a, b minute) int { return a.at - b.at })
}

// noteWhoHas sets the reason, the party and the officer of a minute of work, from its holder and its staff.
func (g *generator) noteWhoHas(m *minute) {
	isAway := func(officer string) bool { return g.absent[officer].from <= m.at && m.at < g.absent[officer].to }
	canWork := func(officer string) bool { return !isAway(officer) || g.absent[officer].hasSubstitute }
	unit, officer, _ := strings.Cut(m.holder, "/")

	switch {
	case !slices.ContainsFunc(m.staff, canWork):
		m.reason, m.party, m.officer = "vacant", "board", ""
	case officer == "":
		m.reason, m.party, m.officer = "unassigned", unit, ""
	case isAway(officer):
		m.reason, m.party, m.officer = "leave", unit, ""
	default:
		m.reason, m.party, m.officer = "held", unit, officer
	}
}

// enter begins a visit.
func (g *generator) enter(step string) {
	if g.visit != nil && (g.visit.step == "lacking" || g.visit.step == "collect") {
		g.run++
		g.extension = 0
		g.did["restart"] = true
	}
	g.visit = &visit{step: step, allowed: allowedHours[step] * 60, run: g.run, began: g.now}
	for _, m := range g.sheet.minutes {
		if m.visit != nil && m.visit.step == step && m.visit.run == g.run { // an extension outlasts its visit
			g.visit.allowed = max(g.visit.allowed, m.visit.allowed)
		}
	}
	g.isResolved = step == "collect"

	if step == "opinions" {
		// A second round repeats no opinion, because nobody objects and nothing that goes with one changes.
		if g.open == nil {
			g.open = map[string]*sheet{"fire": {}, "roads": {askedUnit: "province:highways"}}
		}
		g.visit.requests = slices.Collect(maps.Values(g.open))
	}
}

// follow begins a visit if the case has moved.
func (g *generator) follow() {
	h := g.history()
	if h.Case.State == g.visit.step {
		return
	}

	g.visit.hasEnded = true
	for _, e := range h.Entries {
		if e.To != "" {
			g.visit.endedBy = e.HeldBy
		}
	}
	g.enter(h.Case.State)
}

// actor returns an officer who may be expected to act on the case.
func (g *generator) actor() string {
	assignee := g.history().Case.Assignee
	return cmp.Or(assignee.Officer, g.pick(g.staff[assignee.Unit]...))
}

// act does one thing to the case, or to the ward.
func (g *generator) act() {
	actions := []func(){
		g.transition, g.transition, g.transition, g.transition, g.transition, g.transition, g.transition, g.transition, g.assign, g.assign, g.grantLeave, g.grantLeave,
		g.dismiss, g.takeBack, g.endByMistake, g.void, g.stateEarlierReceipt, g.rule, g.rule, g.recallSurvey,
	}
	if len(g.open) > 0 {
		actions = append(actions, g.answer, g.answer, g.answer, g.answer, g.answer, g.answer, g.ruleOnRequest)
	}
	actions[g.number(len(actions))]()
}

func (g *generator) transition() {
	command := g.pick(transitions[g.visit.step]...)
	if g.isSuspended {
		command = "resume"
	}
	if command == "submit" && g.now%2 == 0 {
		command += fmt.Sprint(" area=", g.now)
	}
	if g.visit.step == "lacking" && g.number(2) == 0 {
		g.enterSupplementLate()
		return
	}
	if !g.try("%s %s", g.actor(), command) {
		return
	}

	event := strings.Fields(command)[0]
	g.did[event] = true
	g.isSuspended = event == "suspend"
	if event == "prolong" {
		before := grant{
			visit: g.visit, at: g.now, stint: g.stint, allowed: g.visit.allowed, limit: totalMinutes + g.extension,
		}
		g.sheet.grants = append(g.sheet.grants, before)
		g.extension += 16 * 60
		g.visit.allowed += 16 * 60
	}
	g.follow()
}

func (g *generator) enterSupplementLate() {
	began := slices.IndexFunc(g.sheet.minutes, func(m minute) bool { return m.visit == g.visit })
	came := g.now - 1 - g.number(g.now-g.sheet.minutes[began].at)
	if g.try("em supplied plan stated=%s", hourOf(came)) {
		g.follow()
		g.noteGap(came, g.now, "unrecorded", "desk", g.run)
		g.did["late supplement"] = true
	}
}

func (g *generator) assign() {
	assignee := g.history().Case.Assignee
	staff := g.staff[assignee.Unit]
	g.try("%s assign officer=%s", staff[0], g.pick(staff...))
}

func (g *generator) answer() {
	name := g.pick(slices.Sorted(maps.Keys(g.open))...)
	if g.try("%s agree in=%s", map[string]string{"fire": "lam", "roads": "son"}[name], name) {
		delete(g.open, name)
		g.follow()
	}
}

// recallSurvey sends the case for a survey, which a head recalls before the fire service can be late. It does so
// only once, because a second survey might have no time left.
func (g *generator) recallSurvey() {
	if g.did["recall"] || g.visit.step != "examine" || !g.try("%s send", g.actor()) {
		return
	}
	g.follow()
	sent := g.pass(1 + g.number(960))
	g.note(sent)

	g.must(g.do("head request.recall request=survey reason"))
	g.visit = &visit{step: "survey", allowed: g.visit.allowed - (g.now - sent), run: g.run, isRecalled: true}
	g.did["recall"] = true
}

// grantLeave enters leave for an officer who has had none. It may have begun yesterday or today.
func (g *generator) grantLeave() {
	officer := g.pick(g.actor(), g.actor(), "chair", "lam")
	if _, hasHadLeave := g.absent[officer]; hasHadLeave {
		return
	}

	today := g.now / minutesPerDay
	firstDay := today - 1 + g.number(3)
	if officer == "lam" && firstDay == today { // the sheets of requests are never rewritten
		firstDay--
	}
	lastDay := firstDay + 1 + g.number(4)
	away := absence{from: firstDay * minutesPerDay, to: (lastDay + 1) * minutesPerDay, hasSubstitute: g.number(2) == 0}
	if firstDay < today {
		away.from = g.now
	}
	g.absent[officer] = away
	for i := range g.sheet.minutes {
		if m := &g.sheet.minutes[i]; m.staff != nil {
			g.noteWhoHas(m)
		}
	}

	date := func(day int) string { return instant(day * minutesPerDay).Format("2006-01-02") }
	g.leaves += fmt.Sprintf("  - officer: %s\n    from: '%s'\n    to: '%s'\n", officer, date(firstDay), date(lastDay))
	if away.hasSubstitute {
		g.leaves += "    substitute: quan\n"
	}
	g.loadWard()
}

// dismiss leaves Giang as the only officer of Works.
func (g *generator) dismiss() {
	if _, hasHadLeave := g.absent["hai"]; hasHadLeave || len(g.staff["works"]) == 1 {
		return
	}
	g.staff["works"] = []string{"giang"}
	g.absent["hai"] = absence{} // he can get no leave any more
	g.did["dismissal"] = true
	g.file = edited(g.file, ", hai: [expert]", "")
	g.loadWard()
}

func (g *generator) loadWard() {
	if g.leaves == "" {
		g.load(g.file)
	} else {
		g.load(g.file + "leave:\n" + g.leaves)
	}
}

// takeBack takes a transition, and tries to take it back a few minutes later.
func (g *generator) takeBack() {
	command := map[string]string{"check": "pass unit=land", "examine": "submit", "sign": "sign"}[g.visit.step]
	actor := g.actor()
	if command == "" || !g.try("%s %s", actor, command) {
		return
	}

	from := g.pass(1 + g.number(9))
	if g.try("%s take_back", actor) {
		g.did["take-back"] = true
	}
	g.follow()
	g.note(from)
}

// isAtWork reports whether the timer runs and no request is open.
func (g *generator) isAtWork() bool {
	return !g.isSuspended && g.visit.step != "lacking" && len(g.open) == 0
}

func (g *generator) endByMistake() {
	if !g.isAtWork() || !g.try("em withdraw") {
		return
	}

	from := g.pass(g.someMinutes())
	if !g.correct("em correction.reopen") {
		g.t.Fatalf("the case cannot be reopened")
	}
	g.noteGap(from, g.now, "unrecorded", "desk", g.run)
	g.did["reopening"] = true
}

func (g *generator) void() {
	asker, unit := "em", "desk"
	if g.number(2) == 0 {
		asker, unit = g.actor(), g.history().Case.Assignee.Unit
	}
	if !g.correct(asker + " correction.void") {
		return
	}

	// The timer runs on, unless the case waited for a supplement. The replacement then starts it afresh.
	run := g.run
	if g.visit.step == "lacking" {
		run = 0
	}
	from := g.pass(g.someMinutes())
	g.noteGap(from, g.now, "unrecorded", unit, run)

	g.must(g.do("em open"))
	g.open = nil
	g.isSuspended = false
	g.enter("check")
	g.did["void"] = true
}

// stateEarlierReceipt backdates the time of receipt once, unless the case has been replaced.
func (g *generator) stateEarlierReceipt() {
	if g.did["earlier receipt"] || g.did["void"] {
		return
	}
	stated := g.received - g.someMinutes()
	if !g.correct("em correction.received_earlier stated=" + hourOf(stated)) {
		return
	}

	if stated < 0 {
		g.noteGap(stated, g.received, "backlog", "backlog", 1)
	} else {
		g.noteGap(stated, g.received, "unrecorded", "desk", 1)
	}
	g.did["earlier receipt"] = true
}

func (g *generator) rule() { g.ruleOn(&g.sheet, "") }

func (g *generator) ruleOnRequest() {
	if request := g.open["fire"]; request != nil {
		g.ruleOn(request, "in=fire")
	}
}

// ruleOn makes a ruling on a case, or revokes the one that it has just made.
func (g *generator) ruleOn(s *sheet, target string) {
	if len(s.minutes) == 0 {
		return
	}

	first := s.minutes[g.number(len(s.minutes))]
	d := decision{from: first.at, to: min(first.at+g.someMinutes(), g.now), party: g.pick("excused", "land", "desk")}
	command := fmt.Sprintf("chair rule %s from=%s to=%s reason", target, hourOf(d.from), hourOf(d.to))
	if d.party != "excused" {
		command += " charge=" + d.party
	}
	if first.officer != "" && first.officer != "hai" && g.number(2) == 0 {
		d.heldBy = first.officer
		command += " held_by=" + d.heldBy
	}
	if !g.try("%s", command) {
		return
	}

	if target == "" && g.number(4) == 0 {
		rulings := g.history().Rulings
		g.must(g.do(fmt.Sprintf("chair rule revoke=%d reason", rulings[len(rulings)-1].Seq)))
		g.did["revocation"] = true
		return
	}
	s.decisions = append(s.decisions, d)
}

// reissue tries to withdraw the result after a while. It may have been handed over meanwhile.
func (g *generator) reissue() {
	from := g.now
	isHandedOver := g.number(3) > 0 && g.try("em give")
	g.pass(g.someMinutes())
	if isHandedOver && !g.correct("em correction.reopen") {
		g.t.Fatalf("the hand-over cannot be undone")
	}
	if !g.try("em reissue reason") {
		return
	}

	g.noteGap(from, g.now, "waiting", "", 0)
	// Open requests outlast the result. A hand-over ends them, and they go on when it is undone.
	if !isHandedOver {
		for at := from; at < g.now; at++ {
			g.noteRequests(at)
		}
	}

	g.follow()
	g.did["reissue"] = true
	g.did["reissue after a hand-over"] = g.did["reissue after a hand-over"] || isHandedOver
}

// generate returns a case after up to 25 random acts.
func generate(t *rapid.T) *generator {
	g := newGenerator(t, licenceWithSurvey)
	g.wander(g.wait, g.act)
	g.copyVerdicts()
	return g
}

// wander calls wait and act in turn, up to 25 times or until the case has a result.
func (g *generator) wander(wait, act func()) {
	for range 1 + g.number(25) {
		wait()
		act()
		if g.isResolved && g.number(4) > 0 {
			g.reissue()
		}
		if g.isResolved {
			g.pass(g.someMinutes())
			return
		}
	}
	wait()
}

func (g *generator) wait() { g.note(g.pass(g.someMinutes())) }

// copyVerdicts notes on the sheet who passed the buck, and which returns led to work.
func (g *generator) copyVerdicts() {
	h := g.history()
	g.sheet.last, g.sheet.assignee = g.visit, h.Case.Assignee.Officer
	passes := attribution.PassesOf(h, func() *attribution.Breakdown { return attribution.Of(h) })
	for _, judgement := range passes.Judge(h.Case.Seq) {
		for _, evidence := range judgement.Evidence {
			officer := judgement.Party.Unit + "/" + judgement.Party.Officer
			g.sheet.cited = append(g.sheet.cited, citedPass{officer, h.Entries[passes[evidence.Index].Seq-1].At})
		}
	}

	// A return counts as mended if the area changes before the answer to the signer's last return.
	var endOfDispute int64
	for _, pass := range passes {
		if pass.Kind == loop.SendBack {
			endOfDispute = cmp.Or(pass.Shown, h.Case.Seq)
		}
	}
	changesArea := func(e history.Entry) bool { return len(e.Data) > 0 }
	// A transition that was taken back keeps its Event, but is no part of the way back to the signer.
	takesInput := func(e history.Entry) bool {
		return e.Kind != journal.TakenBack && (e.Event == "submit" || e.Event == "supplied")
	}

	var previous *visit
	for _, m := range g.sheet.minutes {
		if m.visit == nil || m.visit == previous {
			continue
		}
		for _, pass := range passes {
			at := h.Entries[pass.Seq-1].At
			if pass.Kind != loop.SendBack || pass.Shown == 0 || !at.Equal(instant(m.visit.began)) {
				continue
			}
			isCited := slices.ContainsFunc(g.sheet.cited, func(c citedPass) bool {
				return c.officer == "board/chair" && c.at.Equal(at)
			})
			couldShowWork := slices.ContainsFunc(h.Entries[pass.Seq:pass.Shown], takesInput)
			if pass.IsEmpty && (couldShowWork || isCited) {
				previous.backAt = h.Entries[pass.Shown-1].EffectiveAt()
			}
			m.visit.isCorrection = slices.ContainsFunc(h.Entries[pass.Seq:endOfDispute], changesArea)
		}
		previous = m.visit
	}
}

// resultOf converts a time breakdown into the figures of the reference count.
func resultOf(a *attribution.Breakdown) result {
	name := func(p attribution.Party) string {
		if p.Officer != "" {
			return p.Unit + "/" + p.Officer
		}
		return nameOf(p)
	}

	r := result{Spans: tally{}, Charges: tally{}, Shares: tally{}, Lateness: a.Lateness.Minutes()}
	for _, span := range a.Spans {
		r.Spans[string(span.Reason)+" "+name(span.Party)] += span.Time.Minutes()
	}
	for _, row := range a.Rows {
		for _, charge := range row.Charges {
			r.Charges[name(charge.Party)] += charge.Time.Minutes()
		}
	}
	for _, share := range a.Shares {
		r.Shares[name(share.Party)] += share.Time.Minutes()
	}
	return r
}

func TestDelayBreakdownOfRandomCaseEqualsMinuteByMinuteReferenceCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := generate(t)
		a := attribution.Of(g.history())

		checkSums(t, a)
		if found := differences(resultOf(a), g.sheet.count(g.now, totalMinutes)); len(found) > 0 {
			t.Fatalf("the account differs from the count of minutes:\n%s\n\naccount:\n%s", strings.Join(found, "\n"), strings.Join(describe(a), "\n"))
		}
	})
}

// The examples have fixed seeds, so this test does not depend on luck.
func TestRandomCaseGeneratorProducesEveryListedActionAndDelayCategory(t *testing.T) {
	testenv.NeedFull(t)

	reached := map[string]int{}
	features := rapid.Custom(func(t *rapid.T) map[string]bool {
		g := generate(t)
		counted := g.sheet.count(g.now, totalMinutes)
		for span := range counted.Spans {
			g.did[strings.Fields(span)[0]] = true
		}
		for party, minutes := range counted.Shares {
			g.did["share of "+party] = minutes >= 1
		}
		return g.did
	})
	for seed := range 120 {
		for feature, isReached := range features.Example(seed) {
			if isReached {
				reached[feature]++
			}
		}
	}
	t.Log(reached)

	for _, feature := range []string{
		"ruled", "backlog", "unrecorded", "waiting", "outside", "asked", "vacant", "unassigned", "leave", "held",
		"void", "reopening", "take-back", "earlier receipt", "late supplement", "restart", "revocation", "recall",
		"forward", "back", "prolong", "suspend", "proceed", "issue", "reissue", "reissue after a hand-over",
		"share of fire", "share of province:highways", "share of tax office", "share of excused", "share of backlog",
		"share of land/binh", "share of procedure",
	} {
		if reached[feature] == 0 {
			t.Errorf("no generated case has the feature %q", feature)
		}
	}
}
