package replay

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// tally counts what an audit finds in cases, and keeps their numbers.
type tally struct {
	count int64
	cases []string
}

// maxCases is how many cases a finding names where it would name most of them.
const maxCases = 5

// add counts n more in a case. It keeps the numbers of up to limit cases that are not confidential.
func (t *tally) add(ca *caseAudit, n int64, limit int) {
	if t.count += n; n > 0 && len(t.cases) < limit && !ca.m.Confidential {
		t.cases = append(t.cases, ca.row.Number.String())
	}
}

// list returns the cases for the end of a sentence.
func (t *tally) list(limit int) string {
	switch len(t.cases) {
	case 0:
		return ""
	case limit:
		return " (" + strings.Join(t.cases, ", ") + ", …)"
	}
	return " (" + strings.Join(t.cases, ", ") + ")"
}

// noteFindings adds the case's acts to those of the district, and counts its entries from the command line and from services.
func (ca *caseAudit) noteFindings() {
	for i := range ca.acts {
		ca.noteAct(i)
	}
	var typed int64
	var sent map[string]int64 // by service
	for i := range ca.entries {
		e := &ca.entries[i]
		switch {
		case e.Channel == casefile.ChannelCommandLine:
			typed++
		case e.Service != "" && e.ByOfficer():
			if sent == nil {
				sent = map[string]int64{}
			}
			sent[e.Service]++
		}
	}
	ca.commandLine.add(ca, typed, maxCases)
	for _, name := range slices.Sorted(maps.Keys(sent)) {
		ca.services[name] = cmp.Or(ca.services[name], &tally{})
		ca.services[name].add(ca, sent[name], maxCases)
	}
}

// report adds a finding about the current district to the verdict.
func (a *audit) report(f view.AuditFinding) {
	if f.Check != omitted {
		f.District = a.district.Name
		f.Cases = append([]string{}, f.Cases...)
		a.verdict.Findings = append(a.verdict.Findings, f)
	}
}

// author names the author of a record or of an act.
func author(by string) i18n.Text {
	switch by {
	case register.CommandLine:
		return i18n.T("the command line")
	case casefile.Engine:
		return i18n.T("the engine")
	}
	return i18n.Verbatim("«" + by + "»")
}

// origin says when and by whom something was done, and in which record of the register, unless that is 0.
func (a *audit) origin(at time.Time, by string, record int64) i18n.Text {
	if by == "" && record == 0 {
		return i18n.Verbatim(a.minute(at))
	}
	if record == 0 {
		return i18n.T("%s, by %v", a.minute(at), author(by))
	}
	return i18n.T("%s, by %v (register, record %d)", a.minute(at), author(by), record)
}

// reportRecord adds a finding about the author of a record.
func (a *audit) reportRecord(check view.Check, r *register.Record, t *tally, what i18n.Text) {
	a.report(view.AuditFinding{
		Check: check, By: r.By, At: &r.At, Record: r.Position, Count: t.count, Cases: t.cases,
		Message: i18n.T("%v: %v", a.origin(r.At, r.By, r.Position), what),
	})
}

// reportCases adds what was found in the district's cases.
func (a *audit) reportCases() {
	a.reportActs()
	if t := &a.uncounted; t.count > 0 && a.countedUntil.After(a.uncountedSince) { // otherwise no node has run since
		a.report(view.AuditFinding{Check: view.CheckSummary, Count: t.count, Cases: t.cases, Message: i18n.T("late cases that the stored totals have not counted for more than a day: %d%s", t.count, t.list(maxCases))})
	}
	if t := &a.commandLine; t.count > 0 {
		a.report(view.AuditFinding{Check: view.CheckCommandLine, Count: t.count, Cases: t.cases, Message: i18n.T("entries made from the command line, where anybody can act under any officer's name: %d%s", t.count, t.list(maxCases))})
	}
	for _, name := range slices.Sorted(maps.Keys(a.services)) {
		t := a.services[name]
		a.report(view.AuditFinding{Check: view.CheckService, Count: t.count, Cases: t.cases, Message: i18n.T("entries that the service «%s» made under officers' names, without their signing in: %d%s", name, t.count, t.list(maxCases))})
	}
	if n := a.times.outOfOrder; n > 0 {
		a.report(view.AuditFinding{Check: view.CheckOrder, Count: n, Message: i18n.T("commands that are dated before an earlier entry, which the virtual clock allows: %d", n)})
	}
}

// reportRegister adds the records that can move blame or remove evidence: erasures, changed names, restores, and
// indicators that motcua has not shipped for such a district.
func (a *audit) reportRegister() {
	names := register.NameChanges(a.records)
	epochs := a.state.Epochs()
	needsStandard := a.zone.IsVietnam()
	for i := range a.records {
		switch r := &a.records[i]; r.Kind {
		case register.ListErasureKind:
			a.reportRecord(view.CheckErasure, r, &tally{count: 1}, i18n.T("erased the applicant of the external case %s", r.Key))
		case register.FrameworkKind:
			f := a.state.Framework(r.Position)
			if register.IsEditionOf(f, a.ShippedFramework("standard")) {
				needsStandard = true // a district cannot shed a part of it by moving its calendar abroad
			} else if needsStandard || !register.IsEditionOf(f, a.ShippedFramework("general")) {
				a.reportRecord(view.CheckIndicators, r, &tally{}, i18n.T("put in force indicators named «%s» that differ from motcua's standard ones, so lists and the overview may lack findings", f.Data().Name))
			}
		case register.NamesKind:
			if ch := names[r.Position]; len(ch.Replaced)+len(ch.Erased) > 0 {
				ch.Added = nil
				a.reportRecord(view.CheckNames, r, &tally{}, ch.Text())
			}
		case register.EpochKind:
			if epochs[0].Cause.IsLoss() {
				a.reportRestore(r, epochs[0])
			}
			epochs = epochs[1:]
		}
	}
}

func (a *audit) reportRestore(r *register.Record, e register.Epoch) {
	what := i18n.T("restored to position %d of the log; what was done since %s may be lost", e.Position, a.zone.Format(e.Since, "{date} 15:04:05"))
	if e.Cause == register.Promoted || e.Cause == register.FailedOver {
		what = i18n.T("a standby took over: %v", what)
	}
	if e.LastNumber != "" {
		what = i18n.T("%v; the last case number that survived is %s", what, e.LastNumber)
	}
	gone := a.sealedAndLost(e)
	if a.cover.Gone += gone; len(a.seals) > 0 {
		what = i18n.T("%v; sealed entries gone: %d", what, gone)
	}
	if n := a.unchecked(e); n > 0 {
		a.cover.Unchecked += n
		what = i18n.T("%v; entries before that which their seal can no longer check: %d", what, n)
	}
	a.reportRecord(view.CheckRestore, r, &tally{count: gone}, what)
}
