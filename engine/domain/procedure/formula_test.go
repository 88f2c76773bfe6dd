package procedure

import (
	"errors"
	"math/big"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

// valuesOf describes a case that has only values, and was received on 4 March 2026.
type valuesOf struct {
	noFacts
	m     *Machine
	texts map[string]string
}

func (v valuesOf) Has(field string) bool   { return v.texts[field] != "" }
func (v valuesOf) Received() calendar.Date { return calendar.DateOf(2026, time.March, 4) }

// DistrictCalendar returns a calendar of 2026 whose only days off are weekends and Monday 9 March.
func (v valuesOf) DistrictCalendar() *calendar.Calendar {
	days, _ := calendar.ParseWeekdays("mon-fri")
	hours, _ := calendar.ParseSession("08:00-17:00")
	cal, err := calendar.New(calendar.Data{
		Name: "office", Edition: "1", Title: i18n.Verbatim("Office"),
		From: calendar.DateOf(2026, time.January, 1), To: calendar.DateOf(2026, time.December, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{hours}}},
		Closures: []calendar.Closure{{Date: calendar.DateOf(2026, time.March, 9), Title: i18n.Verbatim("Storm")}},
	})
	if err != nil {
		panic(err)
	}
	return cal
}

func (v valuesOf) Value(field string) (value Value) {
	if v.Has(field) {
		value, _ = v.m.Field(field).Parse(v.texts[field])
	}
	return value
}

// withResult returns a licence with the inputs pages, area, born and day, and with the computed field result.
func withResult(resultType Type, formula string) *licence {
	l := newLicence()
	l.declare("pages", Integer)
	l.declare("area", Decimal)
	l.declare("born", Date).Personal = true
	result := l.declare("result", resultType)
	result.Computed = formula
	if resultType == Enum {
		result.Values = []string{"small", "large"}
	}
	return l
}

// computed returns the result of m's formula as text, or the reason why it has none. inputs is like "pages=5 area=1.5".
func computed(m *Machine, inputs string) string {
	facts := valuesOf{m: m, texts: map[string]string{}}
	for pair := range strings.FieldsSeq(inputs) {
		name, text, _ := strings.Cut(pair, "=")
		facts.texts[name] = text
	}

	value, err := m.Formula("result").Eval(facts)
	if failure, ok := errors.AsType[*GuardError](err); ok {
		return string(failure.Reason)
	}
	if value.Text != "" {
		return value.Text
	}
	return strconv.FormatInt(value.Int, 10)
}

func TestFormulaIsExactAndRoundsOnce(t *testing.T) {
	// This is the reference's recipe for the months begun since a due date.
	const monthsBegun = "data.day <= '2027-02-10' ? 0 : months('2027-02-10', add_days(data.day, -1)) + 1"
	for _, tt := range []struct {
		resultType            Type
		formula, inputs, want string
	}{
		{Money, "data.area * 1500", "area=80.5", "120750"},
		{Money, "data.pages / 2", "pages=5", "3"},
		{Money, "-data.pages / 2", "pages=5", "-3"},
		{Money, "-data.pages / 3", "pages=1", "0"},
		{Money, "data.pages / 3 * 3", "pages=100", "100"},
		{Money, "data.pages * 0.005", "pages=1234499", "6172"},
		{Money, "data.pages > 2 ? 0.5 : data.area", "pages=3", "1"},
		{Money, "ceil(data.area / 100) * 50", "area=200.01", "150"},
		{Money, "floor(-data.area)", "area=2.5", "-3"},
		{Money, "max(10, min(data.area, 20, data.pages))", "area=12.4 pages=13", "12"},
		{Decimal, "0.1 + 0.2", "", "0.3"},
		{Decimal, "2 / 3", "", "0.666667"},
		{Decimal, "-1 / 30000000", "", "0"},
		{Decimal, "data.area % 2", "area=-7.5", "-1.5"},
		{Decimal, "floor(data.area * 100 + 0.5) / 100", "area=1.005", "1.01"},
		{Boolean, "data.area * 2 == data.pages && 2.5 in [1, data.area]", "area=2.5 pages=5", "1"},
		{Enum, "data.area >= 100 ? 'large' : 'small'", "area=99.999999", "small"},
		{Date, "max(data.day, received)", "day=2026-03-05", "2026-03-05"},
		{Integer, "days(data.day, received)", "day=2026-01-03", "60"},
		{Integer, "days(received, data.day)", "day=2026-03-03", "-1"},
		{Integer, "years(data.day, received)", "day=2008-03-05", "17"},
		{Integer, "years(data.day, received)", "day=2008-03-04", "18"},
		{Integer, "years(received, data.day)", "day=2008-03-05", "-17"},
		{Integer, "years(data.day, '2026-02-27')", "day=2008-02-29", "17"},
		{Integer, "years(data.day, '2026-02-28')", "day=2008-02-29", "18"},
		{Integer, "years(data.day, '2028-02-28')", "day=2008-02-29", "19"},
		{Integer, "months(data.day, '2026-02-27')", "day=2025-12-31", "1"},
		{Integer, "months(data.day, '2026-02-28')", "day=2025-12-31", "2"},
		{Integer, monthsBegun, "day=2027-02-09", "0"},
		{Integer, monthsBegun, "day=2027-02-10", "0"},
		{Integer, monthsBegun, "day=2027-02-11", "1"},
		{Integer, monthsBegun, "day=2027-03-10", "1"},
		{Integer, monthsBegun, "day=2027-03-11", "2"},
		{Date, "add_days(data.day, data.pages / 2)", "day=2026-02-27 pages=9", "2026-03-03"},
		{Date, "add_days(received, data.pages)", "pages=4294967296", "overflow"},
		{Date, "add_months(data.day, data.pages)", "day=2026-01-31 pages=1", "2026-02-28"},
		{Date, "add_months(data.day, data.pages)", "day=2026-03-31 pages=-25", "2024-02-29"},
		{Date, "add_months(data.day, 1)", "day=2026-02-08", "2026-03-08"}, // a Sunday
		{Date, "add_months(received, data.pages)", "pages=3999999", "overflow"},
		{Date, "end_of_month(data.day)", "day=2028-02-01", "2028-02-29"},
		{Date, "end_of_month(data.day)", "day=9999-12-01", "9999-12-31"},
		{Integer, "year(data.day) * 100 + month(data.day)", "day=2025-12-31", "202512"},
		{Date, "due(received, '2 days')", "", "2026-03-06"},
		{Date, "due(received, '3 days')", "", "2026-03-10"}, // Saturday, Sunday and Monday are days off
		{Date, "due(received, '4 ngày làm việc')", "", "2026-03-11"},
		{Date, "due(data.day, '1 month')", "day=2026-01-31", "2026-03-02"},
		{Date, "due(due(received, '1 week'), '1 day')", "", "2026-03-12"},
		{Date, "due(data.day, '3 days')", "day=2020-03-04", "2020-03-07"}, // Saturdays outside the calendar
		{Date, "due(data.day, '3 days')", "day=2026-12-30", "2027-01-02"},
		{Date, "due(received, '2 years')", "", "2028-03-04"},
		{Date, "due(data.day, '3 working days')", "day=2026-12-30", "outside_calendar"},
		{Boolean, "received <= due(data.born, '60 days')", "born=2026-01-03", "1"},
		{Boolean, "received <= due(data.born, '60 days')", "born=2026-01-02", "0"},
		{Money, "has(data.area) ? data.area : 7", "", "7"},
		{Money, "data.pages * data.area", "pages=2", "unknown_fact"},
		{Money, "1 / data.area", "area=0", "division_by_zero"},
		{Money, "data.pages * 2", "pages=9223372036854775807", "overflow"},
		{Money, "data.pages * 1.5", "pages=9223372036854775807", "overflow"},
		{Decimal, "data.pages", "pages=1000000000", "overflow"},
	} {
		m, diags := withResult(tt.resultType, tt.formula).compile()
		if m == nil {
			t.Errorf("%s: %s", tt.formula, brief(diags))
		} else if got := computed(m, tt.inputs); got != tt.want {
			t.Errorf("%s with %q = %s, want %s", tt.formula, tt.inputs, got, tt.want)
		}
	}
}

func TestFormulaAgreesWithArithmeticInMillionths(t *testing.T) {
	m, _ := withResult(Money, "data.area * data.pages / 7 + 0.25").compile()
	rapid.Check(t, func(r *rapid.T) {
		millionths := rapid.Int64Range(0, 999_999_999_999_999).Draw(r, "area")
		pages := rapid.Int64Range(0, 1_000_000).Draw(r, "pages")

		// Rounding adds a half and drops the rest: (area × pages + 7 × 0.75) / 7.
		want := new(big.Int).Mul(big.NewInt(millionths), big.NewInt(pages))
		want.Div(want.Add(want, big.NewInt(5_250_000)), big.NewInt(7_000_000))
		inputs := "area=" + fromMillionths(millionths) + " pages=" + strconv.FormatInt(pages, 10)
		if got := computed(m, inputs); got != want.String() {
			r.Fatalf("%s gives %s, want %s", inputs, got, want)
		}
	})
}

func TestConditionDropsRemainderOnlyOfWholeNumbers(t *testing.T) {
	for _, condition := range []string{
		"data.pages / 2 == 3", "data.pages / 2.0 == 3.5", "data.area / 2 == 3.5", "(data.area > 1.5 ? 7 : 9) / 2 == 3",
	} {
		l := withResult(Money, "1")
		l.Open.Needs, l.Open.When = needs("pages", "area"), condition
		m, diags := l.compile()
		if m == nil {
			t.Fatalf("%s: %s", condition, brief(diags))
		}
		if holds, err := m.Open.When.Eval(valuesOf{m: m, texts: map[string]string{"pages": "7", "area": "7"}}); !holds {
			t.Errorf("%s is false for 7 (error %v)", condition, err)
		}
	}
}

func TestConditionWithDueIsDescribedInWords(t *testing.T) {
	l := withResult(Money, "1")
	l.Open.When = "received <= due(received, '90 days')"
	m, diags := l.compile()
	if m == nil {
		t.Fatal(brief(diags))
	}
	const want = "the day of receipt is at most the last day of 90 days from the day of receipt"
	if got := m.Open.When.Text().EN; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLinterFindsFaultsOfFormulas(t *testing.T) {
	unchanged := func(*licence) {}
	for _, tt := range []struct {
		resultType Type
		formula    string
		change     func(*licence)
		want       string // the code and its variant, or "" for no error
	}{
		{String, "'a'", unchanged, "C84"},
		{Money, "1", func(l *licence) { l.field("result").Personal = true }, "C84 key"},
		{Money, "1", func(l *licence) { l.pass.Needs = needs("result") }, "C84 required"},
		{Enum, "data.note", unchanged, "C84 enum"},
		{Enum, "data.urgent ? 'large' : 'tiny'", unchanged, "C22"},
		{Money, "data.pages > 1", unchanged, "C18 formula"},
		{Integer, "days(data.note, received)", unchanged, "C18 formula"},
		{Date, "data.note", unchanged, "C18 formula"},
		{Integer, "days('2026-02-30', received)", unchanged, "C22"},
		{Date, "add_days(data.note, 1)", unchanged, "C18 formula"},
		{Date, "due(data.note, '1 day')", unchanged, "C18 formula"},
		{Date, "due(received, data.note)", unchanged, "C18 formula"},
		{Date, "due(received, '90 dais')", unchanged, "C18 formula"},
		{Date, "due(received, '0 days')", unchanged, "C18 formula"},
		{Date, "due(received, '8 working hours')", unchanged, "C18 formula"},
		{Date, "due(received, '1 day cut-off 15:00')", unchanged, "C18 formula"},
		{Date, "due(received)", unchanged, "C18 formula"},
		{Date, "due(received, '1 day', received)", unchanged, "C18 formula"},
		{Date, "year(received)", unchanged, "C18 formula"},
		{Boolean, "end_of_month(received) > '2026-02-30'", unchanged, "C22"},
		{Date, "due(data.born, '60 days')", unchanged, "C86"},
		{Money, "1e999", unchanged, "C18 formula"},
		{Money, "round(data.area)", unchanged, "C18 function"},
		{Enum, "data.size", func(l *licence) {
			size := l.declare("size", Enum)
			size.Values, size.Personal = []string{"small", "large"}, true
		}, "C84 enum"},
		{Money, "data.result + 1", unchanged, "C85"},
		{Money, "data.pages", func(l *licence) { l.field("pages").Computed = "data.result" }, "C85"},
		{Integer, "years(data.born, received)", unchanged, "C86"},
		{Date, "data.born", unchanged, "C86"},
		{Boolean, "years(data.born, received) >= 18", unchanged, ""},
		{Money, "has(data.born) ? 1 : 0", unchanged, ""},
		{Boolean, "days(data.born, received) > clocks.legal.days_over", unchanged, "C86 history"},
		{Boolean, "days(data.born, received) > data.pages", func(l *licence) { l.field("pages").Computed = "count.pass" }, "C86 history"},
		{Money, "data.pages", func(l *licence) { l.pass.When = "data.result > 1" }, "C21"},
		{Money, "data.pages", func(l *licence) { l.pass.When, l.pass.Needs = "data.result > 1", needs("pages") }, ""},
		{Money, "data.pages", func(l *licence) { l.pass.When = "has(data.pages) && data.result > 1" }, ""},
		{Boolean, "years(data.born, received) >= 80", func(l *licence) { // an applicant could choose the limit
			l.Open.By, l.Open.Needs = []string{ByApplicant}, needs("born")
			l.legal.Within.Limits = append(within("5 days").Limits, l.legal.Within.Limits...)
			l.legal.Within.Limits[0].When = "data.result"
		}, "C70"},
	} {
		l := withResult(tt.resultType, tt.formula)
		tt.change(l)
		_, diags := l.compile()

		var got []string
		for _, diag := range diags {
			if !diag.Warning && diag.Code != "C09" { // a guard on the only way forward is beside the point
				got = append(got, strings.TrimSpace(diag.Code+" "+diag.Cause))
			}
		}
		if strings.Join(got, ", ") != tt.want {
			t.Errorf("%s gives %s, want %q", tt.formula, brief(diags), tt.want)
		}
	}
}

func TestFormulaThatReadsItselfIsNotAlsoCalledUnused(t *testing.T) {
	if _, diags := withResult(Money, "data.result + 1").compile(); strings.Contains(brief(diags), "data.result ") {
		t.Errorf("got %s, want only C85 for the field", brief(diags))
	}
}

// Following each path through these formulas would take 2⁶⁰ steps.
func TestLongChainOfFormulasIsSearchedOnlyOnce(t *testing.T) {
	l := withResult(Money, "data.pages")
	last := "result"
	for i := range 60 {
		name := "step" + strconv.Itoa(i)
		l.declare(name, Money).Computed = "data." + last + " + 1"
		last = name
	}
	if m, diags := l.compile(); m == nil || m.Reads("pages") {
		t.Errorf("the procedure must compile, and no rule reads the pages: %s", brief(diags))
	}
}

func TestLinterWarnsIfDescriptionOfFeeDisagreesWithItsFormula(t *testing.T) {
	for fee, want := range map[string]bool{"2.000 đồng/trang (Thông tư 226/2016)": false, "3.000đ/trang": true, "200 VND": true} {
		l := withResult(Money, "data.pages * 2000")
		l.declare(FeeDue, Money).Computed = "data.result"
		l.Fee = i18n.Verbatim(fee)
		if _, diags := l.compile(); strings.Contains(brief(diags), "C87") != want {
			t.Errorf("%s gives %s, want C87: %t", fee, brief(diags), want)
		}
	}
}

func TestFormulaChangesRulesHash(t *testing.T) {
	hashOf := func(formula string) string {
		m, _ := withResult(Money, formula).compile()
		return m.RulesHash
	}
	if one := hashOf("1"); one == hashOf("2") || one == hashOf("") || one != hashOf(" 1\n") {
		t.Error("the rules hash must follow the formula, but not the space around it")
	}
}
