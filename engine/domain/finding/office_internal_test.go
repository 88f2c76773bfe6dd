package finding

import (
	"testing"
	"time"
)

func TestOfficeScanCoversCalendarQuarterAndLabelsItsFindings(t *testing.T) {
	set := setOf(t, rule("easy", "easy-first", "easy=1", "hard=1", "rest=1%"))
	scan := newOfficeScan(set, theWard().Hours, march(10, 9))
	wantEqual(t, "start", scan.from, time.Date(2026, 1, 1, -7, 0, 0, 0, time.UTC))
	wantEqual(t, "end", scan.until, march(31, 24))

	scan.district, scan.indicator = "d1", set.Indicator("easy")
	scan.report(OfficeFinding{Unit: "land"})
	wantEqual(t, "findings", scan.found, []OfficeFinding{{
		Indicator: "easy", IndicatorSet: set.Version(), District: "d1", Unit: "land",
		Parameters: scan.indicator.Parameters,
	}})
}
