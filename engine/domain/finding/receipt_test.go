package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
)

// See [world.do] for the notation of stories.

// earlier is the story of a case that was entered at an instant, and received on paper before.
func earlier(entered, received string) string {
	return entered + " desk2 open\n" +
		entered + " desk2 correction.received_earlier reason stated=" + received + "\n" +
		entered + " appraiser correction.confirm"
}

func TestCaseRecordedByWorkingDayAfterReceiptGetsNoFindingForLateDataEntry(t *testing.T) {
	for name, story := range map[string]string{
		"the same day":                        earlier("06/03/2026 16:00", "06/03/2026_07:10"),
		"Friday, entered after Monday closed": earlier("09/03/2026 17:40", "06/03/2026_08:00"),
		"before the long holiday":             earlier("23/02/2026 10:00", "13/02/2026_16:00"),
		"on Saturday":                         earlier("09/03/2026 10:00", "07/03/2026_09:00"),
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(story)
			w.nothingBut()
		})
	}
}

// The three days for requesting documents run from the time of receipt. The finding names whoever used them up.
func TestDeadlineToRequestDocumentsCountsFromTimeOfReceipt(t *testing.T) {
	const ask = " appraiser ask reason lacks=drawings"
	for name, c := range map[string]struct {
		story string
		want  []string
	}{
		"in time":                {earlier("03/03/2026 10:00", "02/03/2026_10:00") + "\n05/03/2026 10:00" + ask, nil},
		"the holder was slow":    {earlier("03/03/2026 10:00", "02/03/2026_10:00") + "\n06/03/2026 10:00" + ask, []string{"held appraiser/appraiser"}},
		"the desk had it longer": {earlier("06/03/2026 09:00", "02/03/2026_10:00") + "\n06/03/2026 10:00" + ask, []string{"held desk/desk2"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(c.story)
			w.wantParties("improper-supplement", c.want...)
		})
	}
	w := newWorld(t, "permit", standard(t))
	w.play(`
		02/03/2026 10:00 desk open
		02/03/2026 11:00 appraiser2 claim
		06/03/2026 09:00 desk correction.void reason
		06/03/2026 09:00 appraiser correction.confirm`)
	w.follow()
	w.play("06/03/2026 09:10 desk open\n06/03/2026 10:00" + ask)
	w.wantParties("improper-supplement", "held appraiser/appraiser2")
}

// By the time of receipt that is stated first, the case is due on Monday 11 May, the day of the request.
func TestCorrectedTimeOfReceiptRemovesLastDayDocumentRequestFinding(t *testing.T) {
	mistyped := newWorld(t, "papers", standard(t))
	mistyped.play(`
		11/05/2026 08:00 desk open
		11/05/2026 08:00 desk correction.received_earlier reason stated=04/05/2026_09:00
		11/05/2026 08:00 expert correction.confirm`)

	for _, w := range []*world{mistyped, backlogCase(t, "04/05/2026")} {
		w.play(`
			11/05/2026 16:00 expert ask reason lacks=plan
			11/05/2026 16:10 desk2 correction.received_earlier reason stated=11/05/2026_08:00
			11/05/2026 16:20 desk correction.confirm`)
		w.nothingBut()
	}
}

// The case is due on Monday 11 May by either time of receipt.
func TestLastDayDocumentRequestFindingStaysIfCorrectionKeepsDueDate(t *testing.T) {
	w := newWorld(t, "papers", standard(t))
	w.play(`
		04/05/2026 10:00 desk open
		04/05/2026 10:00 desk correction.received_earlier reason stated=04/05/2026_08:00
		04/05/2026 10:00 expert correction.confirm
		11/05/2026 16:00 expert ask reason lacks=plan
		12/05/2026 09:00 desk supplied plan
		12/05/2026 09:10 desk correction.received_earlier reason stated=04/05/2026_09:00
		12/05/2026 09:20 expert correction.confirm`)

	isAtDeadline := func(f finding.Finding) bool { return f.Indicator == "improper-supplement" && f.Timer == "legal" }
	if found := w.findings(); !slices.ContainsFunc(found, isAtDeadline) {
		t.Errorf("found only %+v", found)
	}
}
