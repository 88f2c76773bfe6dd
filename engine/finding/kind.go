package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/finding/measure"
)

// kind is a detector or a reading that a framework can name. build reads the
// parameters and returns a caseDetector, an officeDetector or a measure.Reading.
type kind struct {
	name  string
	build func(*params) any
}

// detectorKinds lists all detectors. Each is described at its type.
var detectorKinds = []kind{
	// Circulation: who hands a case to whom.
	{"cycle", func(p *params) any { return cycle{p.times("turns")} }},
	{"hot-potato", func(p *params) any { return hotPotato{p.limit("within"), p.times("units")} }},
	{"loop-broken", func(p *params) any { return loopBroken{p.times("returns")} }},
	{"loop-refused", func(*params) any { return loopRefused{} }},
	{"pass-through", func(p *params) any { return passThrough{p.limit("within"), p.limit("of")} }},
	{"ping-pong", func(p *params) any { return pingPong{p.level(), p.times("returns"), p.times("worked")} }},
	{"push-across", func(p *params) any { return pushAcross{p.times("passes")} }},
	{"push-up", func(p *params) any { return pushUp{p.times("times")} }},
	{"repeated-consultation", func(*params) any { return repeatedConsultation{} }},
	{"repeated-supplement", func(p *params) any { return repeatedSupplement{p.count("allowed")} }},
	{"return-to-sender", func(p *params) any { return returnToSender{p.limit("within"), p.times("times")} }},
	{"rework", func(p *params) any { return rework{p.times("times")} }},

	// Stagnation: a case lies still or is late.
	{"answered-untouched", func(p *params) any { return answeredUntouched{p.limit("after")} }},
	{"idle", func(p *params) any { return idle{p.limit("after")} }},
	{"late-pass", func(p *params) any { return latePass{p.percent("share"), p.percent("least")} }},
	{"late-reply", func(*params) any { return lateReply{} }},
	{"late-withdrawal", func(p *params) any { return lateWithdrawal{p.percent("left")} }},
	{"no-reply", func(*params) any { return noReply{} }},
	{"overdue", func(p *params) any { return overdue{p.choice("of", "case", "step") == 1} }},
	{"parked-clock", func(p *params) any {
		return parkedClock{longest: p.limit("longest"), left: p.percent("left"), times: p.count("times")}
	}},
	{"repeated-return", func(p *params) any { return repeatedReturn{p.count("returns")} }},
	{"unclaimed", func(p *params) any { return unclaimed{p.limit("after")} }},
	{"warning-ignored", func(p *params) any { return warningIgnored{p.limit("after")} }},

	// Integrity: clocks that were stopped, restarted or moved to look good.
	{"backdated-receipt", func(p *params) any { return misdated{p.field("field"), p.limit("apart"), false} }},
	{"due-moved", func(p *params) any { return dueMoved{p.count("times")} }},
	{"early", func(p *params) any { return early{p.percent("left"), p.limit("least")} }},
	{"empty-step", func(p *params) any { return emptyStep{p.limit("under")} }},
	{"late-apology", func(*params) any { return lateApology{} }},
	{"late-supplement", func(p *params) any { return lateSupplement{p.limit("within")} }},
	{"lifted-overdue", func(*params) any { return liftedOverdue{} }},
	{"missing-apology", func(*params) any { return missingApology{} }},
	{"mutual-refusal", func(p *params) any { return mutualRefusal{p.limit("within")} }},
	{"piecemeal-supplement", func(*params) any { return piecemealSupplement{} }},
	{"postdated-receipt", func(p *params) any { return misdated{p.field("field"), p.limit("apart"), true} }},
	{"refiled", func(p *params) any { return refiled{p.limit("within"), p.percent("left")} }},
	{"reopened", func(p *params) any { return reopened{p.limit("within")} }},
	{"second-apology", func(*params) any { return secondApology{} }},
	{"supplement-at-deadline", func(p *params) any { return supplementAtDeadline{p.percent("left")} }},

	// Habits of offices.
	{"after-cut-off", func(p *params) any {
		return &afterCutOff{span: p.limit("span"), cases: p.count("cases"), share: p.percent("share")}
	}},
	{"closing-batch", func(p *params) any {
		return &closingBatch{cases: p.count("cases"), apart: p.limit("apart"), left: p.limit("left")}
	}},
	{"easy-first", func(p *params) any {
		return &easyFirst{hard: p.count("hard"), easy: p.count("easy"), rest: p.percent("rest")}
	}},
	{"too-good", func(p *params) any {
		return &tooGood{cases: p.count("cases"), crowd: p.percent("crowd"), last: p.percent("last")}
	}},
	{"void-rate", func(p *params) any {
		return &voidRate{cases: p.count("cases"), of: p.count("of"), left: p.percent("left")}
	}},
}

// readingKinds lists all readings in the order in which reports show them. Package
// measure describes them.
var readingKinds = []kind{
	{"flow", func(*params) any { return measure.Flow{} }},
	{"on-time", func(p *params) any {
		return measure.OnTime{Among: measure.Denominator(p.choice("among", measure.Denominators...))}
	}},
	{"handling-time", func(*params) any { return measure.HandlingTime{} }},
	{"ageing", func(p *params) any { return measure.Ageing{Days: p.counts("days")} }},
	{"tasks", func(p *params) any { return measure.Tasks{Procedure: p.procedure("procedure")} }},
	{"progress", func(p *params) any { return measure.Progress{Points: p.count("points")} }},
	{"one-door", func(*params) any { return measure.OneStop{} }},
}

// DetectorNames returns the names of all detectors, sorted.
func DetectorNames() []string { return kindNames(detectorKinds) }

// ReadingNames returns the names of all readings, sorted.
func ReadingNames() []string { return kindNames(readingKinds) }

func kindNames(kinds []kind) (names []string) {
	for _, k := range kinds {
		names = append(names, k.name)
	}
	slices.Sort(names)
	return names
}

func kindIndex(kinds []kind, name string) int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
}
