package procedure

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// LegalRule names a rule of Vietnamese law that applies to administrative procedures in general. A procedure that
// departs from such a rule gives its reason under the key "legal.differs".
type LegalRule string

// The legal rules that [Compile] checks. A breach is only a warning, because a more specific law may override the rule.
// The warning's message cites the provision.
const (
	OneSupplement LegalRule = "one_supplement" // the applicant is asked for missing documents only once (L01)
	TimelyApology LegalRule = "timely_apology" // an apology for a delay is sent a day before the due date (L02)
	OneNewDate    LegalRule = "one_new_date"   // a new due date is promised at most once (L03)
)

var legalRules = []LegalRule{OneNewDate, OneSupplement, TimelyApology}

// HasVietnamese reports whether the procedure is written in Vietnamese, judging by its title and by the titles and
// duties of its states. Callers use it to decide whether Vietnamese conventions apply, such as the general legal rules
// or fees in dong.
func (d *Definition) HasVietnamese() bool {
	isVietnamese := func(s StateDef) bool { return s.Title.HasVietnamese() || s.Duty.HasVietnamese() }
	return d.Title.HasVietnamese() || slices.ContainsFunc(d.States, isVietnamese)
}

// checkLaw warns about breaches of the general rules of Vietnamese administrative law; see [LegalRule].
//
// The rules do not apply in other countries. A procedure is assumed to be Vietnamese if it has Vietnamese text, or if
// its "legal.differs" key justifies a departure from one of the rules. Other procedures are not checked.
func (c *compiler) checkLaw() {
	if len(c.def.Legal.Differs) == 0 && !c.def.HasVietnamese() {
		return
	}
	c.checkRule(OneSupplement, c.m.repeatedIssues(SupplementRequest, "L01"))
	c.checkRule(TimelyApology, c.m.lateApology())
	c.checkRule(OneNewDate, c.m.repeatedIssues(Apology, "L03"))
}

// checkRule reports a procedure's breaches of one general legal rule, as warnings. The author can suppress the warnings
// by giving a justification under the "legal.differs" key. A justification without any breach gets its own warning
// (C36), because it is unused.
func (c *compiler) checkRule(rule LegalRule, breaches []Diagnostic) {
	isExplained := findNamed(c.def.Legal.Differs, string(rule)) != nil
	switch {
	case !isExplained:
		for _, breach := range breaches {
			c.add(breach)
		}
	case len(breaches) == 0:
		c.warn("C36", "legal.differs."+string(rule))
	}
}

// repeatedIssues checks that a case cannot issue a certain document, such as an apology, more than once. That is
// guaranteed if only one event issues the document, and that event is limited by "at_most: 1". The result has a warning
// with the given code for each transition that breaks this rule.
func (m *Machine) repeatedIssues(doc IssuedDocument, code string) (warnings []Diagnostic) {
	transitions := m.transitionsIssuing(doc)
	for _, transition := range transitions {
		if transition.Event != transitions[0].Event || transition.AtMost != 1 {
			warnings = append(warnings, Diagnostic{Code: code, Path: transition.path, Warning: true})
		}
	}
	return warnings
}

// lateApology checks that officers are reminded in time to apologise for a delay. Vietnamese law requires the apology a
// day before the due date. So a procedure that issues apologies needs a timer that warns at least a day before it
// expires. If there is no such timer, the result is warning L02.
//
// Only limits of more than one day, counted in days or months, are considered.
func (m *Machine) lateApology() []Diagnostic {
	if len(m.transitionsIssuing(Apology)) == 0 {
		return nil
	}

	var lateTimers []string
	for _, timer := range m.Deadlines() {
		hasLongLimit := false
		warnsTooLate := false
		for _, guarded := range timer.Within.Limits {
			limit := guarded.Limit.Limit
			if minDays(limit) <= 1 {
				continue
			}
			hasLongLimit = true
			if !slices.ContainsFunc(timer.WarnAt, func(w sla.Warning) bool { return warnsDayAhead(w, limit) }) {
				warnsTooLate = true
			}
		}

		switch {
		case warnsTooLate:
			lateTimers = append(lateTimers, timer.Name)
		case hasLongLimit:
			return nil // one timer with a timely reminder is enough, because one apology covers every active timer
		}
	}

	if len(lateTimers) == 0 { // no timer has a limit of more than one day
		return nil
	}
	first := lateTimers[0]
	return []Diagnostic{{Code: "L02", Path: "timers." + first, Args: []string{first}, Warning: true}}
}

// minDays returns a lower bound for the number of days in l, counting a month as 28 days. It returns 0 if l is not
// counted in days or months.
func minDays(l calendar.Limit) int64 {
	switch l.Unit {
	case calendar.WorkingDay, calendar.Day:
		return l.N
	case calendar.Month:
		return 28 * l.N
	}
	return 0
}

// warnsDayAhead reports whether a warning fires at least one day before a time limit expires. For example, with a limit
// of 5 days, a warning at 80% does, but a warning at 90% does not. A warning "2 days before" also does, provided that
// the limit is longer than 2 days.
func warnsDayAhead(warning sla.Warning, limit calendar.Limit) bool {
	if warning.Percent != 0 {
		percentLeft := int64(100 - warning.Percent)
		return limit.N*percentLeft >= 100 // at least one whole unit of the limit is left
	}

	daysAhead := minDays(warning.Limit)
	return !warning.After && daysAhead >= 1 && daysAhead < minDays(limit)
}

// checkDiffers validates the "legal.differs" key, in which a procedure justifies its departures from general legal
// rules. Each item must name a known [LegalRule] and give a reason.
func (c *compiler) checkDiffers() {
	for _, n := range c.def.Legal.Differs {
		path := "legal.differs." + n.Name
		c.checkOneOf(path, LegalRule(n.Name), legalRules)
		c.checkTitle(path, n.Title)
	}
}
