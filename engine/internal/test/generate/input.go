package generate

import (
	"strconv"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Field describes a value to draw.
type Field struct {
	Name    string
	Type    procedure.Type
	Choices []string
	// Min and Max are the bounds of a whole number or a date. Any other text means that there is no bound.
	Min, Max string
}

// Value draws the text of a value for f. A date or a time without bounds lies between yesterday and 20 days after now,
// which must be in the district's time zone.
func Value(t *rapid.T, f Field, now time.Time) string {
	if len(f.Choices) > 0 {
		return rapid.SampledFrom(f.Choices).Draw(t, f.Name)
	}

	switch f.Type {
	case procedure.Integer, procedure.Money, procedure.Decimal:
		least := numberOr(f.Min, 0)
		return strconv.Itoa(rapid.IntRange(least, min(numberOr(f.Max, least+20), least+20)).Draw(t, f.Name))
	case procedure.Boolean:
		return strconv.FormatBool(rapid.Bool().Draw(t, f.Name))
	case procedure.Date:
		today := calendar.DateOf(now.Date())
		last := dateOr(strings.Replace(f.Max, "today", today.String(), 1), today+20)
		first := min(max(dateOr(f.Min, min(today, last)-1), last-60), last)
		return (last - calendar.Date(rapid.IntRange(0, int(last-first)).Draw(t, f.Name))).String()
	case procedure.Instant:
		return now.AddDate(0, 0, rapid.IntRange(-1, 20).Draw(t, f.Name)).Format(time.RFC3339)
	case procedure.PersonalNumber:
		return "001200000001"
	}
	return rapid.SampledFrom([]string{"Some words", "Other words"}).Draw(t, f.Name)
}

func numberOr(text string, otherwise int) int {
	if number, err := strconv.Atoi(text); err == nil {
		return number
	}
	return otherwise
}

func dateOr(text string, otherwise calendar.Date) calendar.Date {
	if date, ok := calendar.ParseDate(text); ok {
		return date
	}
	return otherwise
}
