package sim

import (
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// wall: a desk may take in an application for the other ward. It finds only those of the other ward's cases that it
// took in. After opening such a case, it can act on it only while the case waits for the applicant. The list of the
// cases that a ward took in is complete.
type wall struct{}

func (*wall) afterStep(w *world) {
	for _, label := range sortedKeys(w.cases) {
		c, entries := w.cases[label], w.newEntries(label)
		for i, e := range entries {
			home, _, isElsewhere := strings.Cut(e.Actor, ":")
			if !isElsewhere || e.Kind == journal.Admitted || e.Kind == journal.Lifted {
				continue
			}
			if home != c.TakenInBy || e.Kind != journal.Opened && !journal.BuiltinTitle(e.Event).IsZero() {
				w.fail("%s sends %s to case %s, which %q took in", e.Actor, e.Event, label, c.TakenInBy)
			}
			if before := w.before[label]; i == 0 && before != nil && before.ID == c.ID && before.WaitsFor != view.WaitsForApplicant {
				w.fail("%s moves case %s while it does not wait for the applicant", e.Actor, label)
			}
		}
	}
	for _, ward := range []string{wardA, wardB} {
		if w.districts[ward] != nil && w.districts[ward].ContinuedBy == "" {
			checkWallOf(w, w.districts[ward])
		}
	}
}

func (*wall) atEnd(*world) {}

// checkWallOf compares what a ward and one officer at its desk find with what the ward took in.
func checkWallOf(w *world, ward *view.District) {
	listed, err := w.engine.Operator().Cases(w.ctx, view.Query{Report: view.ReportFilter{TakenInBy: ward.District}})
	w.check(err)
	desks := filter(staffOf(ward, "desk"), func(name string) bool { return !slices.Contains(staffOf(ward, "auditor"), name) })
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		tookIn := c.TakenInBy == ward.District || slices.Contains(ward.Continues, c.TakenInBy)
		if isListed := slices.ContainsFunc(listed.Cases, func(x view.ListedCase) bool { return x.ID == c.ID }); isListed != tookIn {
			w.fail("case %s was taken in by %q, and %s lists it: %t", label, c.TakenInBy, ward.District, isListed)
		}
		if tookIn || len(desks) == 0 || c.District == ward.District || slices.Contains(ward.Continues, c.District) {
			continue
		}
		if _, err := w.engine.As(identityOf(desks[0])).Case(w.ctx, c.ID); !errors.Is(err, errs.ErrNotFound) {
			w.fail("%s asks for case %s of %s, and gets %v", desks[0], label, c.District, err)
		}
	}
}

// isAtDeskThatTookIn reports whether an officer has the role of the desk in the ward that took a case in for another.
func (w *world) isAtDeskThatTookIn(name string, c *view.CaseDetail) bool {
	who := identityOf(name)
	ward := w.answersFor(who.District)
	if c.TakenInBy == "" || w.answersFor(c.TakenInBy) != ward {
		return false
	}
	return slices.Contains(staffOf(ward, "desk"), nameOf(ward.District, who.Officer))
}
