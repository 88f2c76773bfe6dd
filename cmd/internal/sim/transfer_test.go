package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// transfer: a transfer leaves exactly one open case. A case that stays transferred has one successor, which was open
// when it arrived. Any other case has none.
type transfer struct{}

func isTransferred(c *view.CaseDetail) bool { return c.TransferredTo != nil }

func (*transfer) afterStep(w *world) {
	for _, label := range sortedKeys(w.cases) {
		c := w.cases[label]
		successors := w.labelsOf(func(next *view.CaseDetail) bool {
			isByEngine := next.History[0].Actor == journal.Engine && len(next.EarlierCases) > 0
			return isByEngine && next.EarlierCases[len(next.EarlierCases)-1].Number == c.Number
		})
		wasOpen := func(label string) bool { return w.cases[label].History[0].Assignee != nil }

		switch {
		case c.Outcome == "" && len(successors) > 0:
			w.fail("case %s is open beside its successors %v", label, successors)
		case isTransferred(c) && (len(successors) != 1 || !slices.ContainsFunc(successors, wasOpen)):
			w.fail("the transferred case %s has the successors %v", label, successors)
		}
	}
}

func (*transfer) atEnd(*world) {}

// labelSuccessor labels a new case that a transfer has opened: it appends "t" to the label of the transferred case. It
// also notes that the personal values were copied, because the copies survive an erasure in the earlier case.
func (w *world) labelSuccessor(id string) {
	w.fold(id, func(e *journal.Entry, _ *casefile.Case) {
		if !e.OpensSuccessor() {
			return
		}
		earlier := w.labels[e.Opening.Predecessor.Previous().Case]
		w.labels[id] = earlier + "t"

		for _, wr := range filter(w.sent, func(wr *write) bool { return wr.step.get("case") == earlier }) {
			for field, marker := range wr.markers {
				isCarried := field != engine.KeyReason || wr.step.get("event") == "case.transfer"
				w.refiled[marker] = w.refiled[marker] || isCarried
			}
		}
	})
}

func TestCasePageOffersTransferToOtherDistrictAndBothCasesShowEachOthersNumber(t *testing.T) {
	w := newWorld(t, []string{"transfer"})
	defer w.close()
	wantOnPage := func(officer, path, text string) {
		t.Helper()
		if page := w.get(officer, "/cases/"+path).Body.String(); !strings.Contains(page, text) {
			t.Errorf("the page %s lacks %q", path, text)
		}
	}

	w.play("open case=1 procedure=certificate by=binh place=xa-b")
	wantOnPage("binh", w.cases["1"].Number+"?do=case.transfer", `value="xa-b"`)

	w.play("transfer for=1m case=1 by=binh event=case.transfer district=xa-b via=page")
	first, second := w.cases["1"].Number, w.cases["1t"].Number
	wantOnPage("binh", first, second)
	wantOnPage("xa-b/cuong", second, ", "+first+", ")
}
