package sla_test

import (
	"math"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// share returns the limit "n of total working minutes".
func share(n, total int64) sla.Limit {
	return sla.Limit{Limit: calendar.Limit{N: n, Unit: calendar.WorkingMinute}, Of: total}
}

var rest = sla.Limit{IsRest: true}

func TestLimitIsWrittenAsInAProcedureAndShownAsInAnOffice(t *testing.T) {
	for _, tt := range []struct {
		limit          sla.Limit
		written, shown string
	}{
		{limit("5 working days"), "5 working days", "5 working days"},
		{limit("until hearing"), "until hearing", "until hearing"},
		{limit("4 working hours"), "240 working minutes", "4 working hours"},
		{limit("12 working hours"), "720 working minutes", "1.5 working days (12 hours)"},
		{limit("16 working hours"), "960 working minutes", "16 working hours"},
		{limit("12 hours"), "720 minutes", "12 hours"},
		{share(12*60, 40*60), "12 of 40 working hours", "12 working hours"},
		{share(45, 40*60), "45 of 2400 working minutes", "45 working minutes"},
		{share(120, 150), "120 of 150 working minutes", "2 working hours"},
		{rest, "rest of the total", "rest of the total"},
	} {
		checkEqual(t, "String()", tt.limit.String(), tt.written)
		checkEqual(t, tt.written+": Text()", tt.limit.Text().EN, tt.shown)
	}
}

func TestOfficialTablesCountEveryDayAsEightHours(t *testing.T) {
	for text, hours := range map[string]int64{
		"5 working hours": 5,
		"36 hours":        12, // a day and a half
		"same day":        8,
		"2 working days":  16,
		"2 days":          16,
		"2 months":        480, // 60 days
		"until hearing":   0,
	} {
		checkEqual(t, text+": OfficeMinutes()", limit(text).OfficeMinutes(), hours*60)
	}
}

func TestShareIsPublishedAsItsOwnHoursAndTheRestAsTheWholeTotal(t *testing.T) {
	total := limit("3 working days")
	checkEqual(t, "PublishedMinutes() of 8 of 40 working hours", share(8*60, 40*60).PublishedMinutes(total), 8*60)
	checkEqual(t, "PublishedMinutes() of the rest of 3 working days", rest.PublishedMinutes(total), 24*60)
}

func TestLimitsOfDifferentUnitsHaveComparableLengths(t *testing.T) {
	for one, other := range map[string]string{
		"5 working days":   "7 days",
		"16 working hours": "2 working days",
		"48 hours":         "2 days",
		"1 month":          "30 days",
	} {
		if length := limit(one).Length(); length == 0 || length != limit(other).Length() {
			t.Errorf("%s has the length %d, but %s has %d", one, length, other, limit(other).Length())
		}
	}
	checkEqual(t, "Length() of a fixed date", limit("until hearing").Length(), 0)
}

func TestHugeLimitDoesNotOverflow(t *testing.T) {
	huge := sla.Limit{Limit: calendar.Limit{N: math.MaxInt64, Unit: calendar.Month}}
	century := limit("1200 months")
	if huge.Length() <= century.Length() || huge.OfficeMinutes() <= century.OfficeMinutes() {
		t.Errorf("Length() = %d and OfficeMinutes() = %d, want more than a century", huge.Length(),
			huge.OfficeMinutes())
	}
}
