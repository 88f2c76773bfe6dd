package finding_test

import (
	"strings"
	"testing"
)

var receipts = []string{"backdated-receipt", "postdated-receipt"}

func TestDatesOfReceipt(t *testing.T) {
	runScenarios(t, receipts, []scenario{{
		name: "a paper that lay about for three days", indicator: "backdated-receipt",
		story: "11/03/2026 10:00 desk open received_on=2026-03-06",
		says:  []string{"1 11/03/2026 10:00 24h0m0s"},
	}, {
		name: "promised as if it came two days later", indicator: "postdated-receipt",
		story: "06/03/2026 10:00 desk open received_on=2026-03-10",
		says:  []string{"1 06/03/2026 10:00 16h0m0s"},
	}, {
		name: "a year nobody has a calendar for", indicator: "backdated-receipt",
		story: "06/03/2026 10:00 desk open received_on=0206-03-06",
		says:  []string{"1 06/03/2026 10:00 12336h0m0s"},
	}, {
		name: "the true date made a false one", indicator: "postdated-receipt",
		story: `
			06/03/2026 10:00 desk open received_on=2026-03-06
			09/03/2026 10:00 desk correct received_on=2026-03-12`,
		says: []string{"2 09/03/2026 10:00 32h0m0s"},
	}, {
		name: "a date to come, for papers that were asked for", indicator: "postdated-receipt",
		story: `
			04/03/2026 08:00 desk open received_on=2026-03-04
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			16/03/2026 09:00 desk supplied drawings
			16/03/2026 09:01 desk correct received_on=2026-03-20`,
		says: []string{"4 16/03/2026 09:01 32h0m0s"},
	}})
}

func TestLawfulDatesOfReceipt(t *testing.T) {
	for name, story := range map[string]string{
		"the same day":                               "06/03/2026 07:10 desk open received_on=2026-03-06",
		"none":                                       "06/03/2026 10:00 desk open",
		"Friday at 16:55, typed in on Monday":        "09/03/2026 10:00 desk open received_on=2026-03-06",
		"and after the desk had closed":              "09/03/2026 17:40 desk open received_on=2026-03-06",
		"before the long holiday, typed in after it": "23/02/2026 10:00 desk open received_on=2026-02-13",
		"on Saturday, typed in on Monday":            "09/03/2026 10:00 desk open received_on=2026-03-07",
		"after the cut-off, received on the next":    "06/03/2026 16:10 desk open received_on=2026-03-09",
		"the date of something else":                 "06/03/2026 10:00 desk open promised=2026-04-06",
		"what the applicant says": `
			06/03/2026 10:00 desk open
			06/03/2026 11:00 applicant correct received_on=2026-03-02`,
		"that of papers that were asked for": `
			04/03/2026 08:00 desk open received_on=2026-03-04
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			16/03/2026 09:00 desk supplied drawings
			16/03/2026 09:01 desk correct received_on=2026-03-16`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(story)
			w.nothingBut()
		})
	}
}

// A typing error is taken back by the true date, also after another.
func TestDateOfReceiptCorrected(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		06/03/2026 10:00 desk open received_on=2026-02-06
		06/03/2026 10:05 desk correct received_on=2026-03-02`)
	if stand := w.findings(); len(stand) != 1 || stand[0].Seq != 2 {
		t.Errorf("of two errors the last one stands: %+v", stand)
	}
	w.do("06/03/2026 10:10 desk correct received_on=2026-03-06")
	if stand := w.findings(); len(stand) > 0 {
		t.Errorf("corrected, and still there: %+v", stand)
	}
}

// The desk is answerable for the date it entered, even if others hold the case by then.
func TestWhoWroteTheDateOfReceipt(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.do("11/03/2026 10:00 desk2 open received_on=2026-03-02")
	w.wantParties("backdated-receipt", "held desk/desk2")
	w.do("11/03/2026 10:05 desk correct received_on=2026-03-16")
	w.wantParties("postdated-receipt", "held desk/desk")
}

// A dossier that is entered again has the date on which it was first received.
func TestDateOfTheFirstReceipt(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		04/03/2026 08:00 desk open received_on=2026-03-04
		05/03/2026 09:00 desk withdraw`)
	w.follow()
	w.do("12/03/2026 09:00 desk open received_on=2026-03-04")
	w.wantFindings("backdated-receipt")
}

// The indicator names the field. A field that is not a date gives no finding.
func TestFieldsOfReceipt(t *testing.T) {
	for field, found := range map[string]int{"came": 1, "floors": 0, "unheard_of": 0} {
		w := newWorld(t, "permit", strings.ReplaceAll(standard(t), "field: received_on", "field: "+field))
		w.do("11/03/2026 10:00 desk open came=2026-03-06T16:00:00+07:00 floors=2 received_on=2026-03-02")
		if len(w.findings()) != found {
			t.Errorf("%s: %+v", field, w.findings())
		}
	}
}
