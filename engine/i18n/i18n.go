// Package i18n holds the two languages in which motcua speaks to people:
// Vietnamese first, English beside it. A Text is one sentence in both.
//
// It is not a message catalogue: each package keeps its own sentences beside
// the code that says them, so that a change of meaning and a change of words
// are one change.
//
//	t, ok := i18n.Parse("Ký | Sign")
//	t.In(i18n.VI) // "Ký"
package i18n

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Lang is a language people read.
type Lang string

const (
	// VI is Vietnamese, the default.
	VI Lang = "vi"
	// EN is English.
	EN Lang = "en"
)

// separator stands between the two languages of a text in a file.
const separator = " | "

// Text is one sentence in both languages. The zero Text says nothing.
type Text struct {
	VI string `json:"vi"`
	EN string `json:"en"`
}

// Parse reads "Vietnamese | English", or one text that stands for both. It reports
// false when a side is empty or has blanks at its ends, and for more than one "|".
func Parse(s string) (Text, bool) {
	vi, en, found := strings.Cut(s, separator)
	if !found {
		en = vi
	}
	if strings.Contains(vi+en, "|") {
		return Text{}, false
	}
	if vi == "" || en == "" || vi != strings.TrimSpace(vi) || en != strings.TrimSpace(en) {
		return Text{}, false
	}
	return Text{VI: vi, EN: en}, true
}

// home is the offset of Viet Nam.
var home = time.FixedZone("", 7*60*60)

// Textf is fmt.Sprintf in both languages. A Text or an error among the arguments is said
// in the language of the sentence, an instant by the clocks of Viet Nam.
func Textf(vi, en string, args ...any) Text {
	in := func(l Lang, format string) string {
		said := slices.Clone(args)
		for i, arg := range args {
			switch v := arg.(type) {
			case Text:
				said[i] = v.In(l)
			case error:
				said[i] = ErrorText(v).In(l)
			case time.Time:
				said[i] = v.In(home).Format("02/01/2006 15:04:05.999999")
			}
		}
		return fmt.Sprintf(format, said...)
	}
	return Text{VI: in(VI, vi), EN: in(EN, en)}
}

// ErrorText gives the words of an error: its own if it has a method Text, else what it says,
// which is a technical detail in English for both languages.
func ErrorText(err error) Text {
	var t interface{ Text() Text }
	if errors.As(err, &t) {
		return t.Text()
	}
	return Text{VI: err.Error(), EN: err.Error()}
}

// In returns the text in the given language; any language but EN is VI.
func (t Text) In(l Lang) string {
	if l == EN {
		return t.EN
	}
	return t.VI
}

// IsZero reports whether the text says nothing.
func (t Text) IsZero() bool { return t == Text{} }

// String writes the text as files do: "Vietnamese | English", or once if they are
// the same.
func (t Text) String() string {
	if t.VI == t.EN {
		return t.VI
	}
	return t.VI + separator + t.EN
}

var weekdays = [...]Text{
	{"chủ nhật", "Sunday"}, {"thứ hai", "Monday"}, {"thứ ba", "Tuesday"}, {"thứ tư", "Wednesday"},
	{"thứ năm", "Thursday"}, {"thứ sáu", "Friday"}, {"thứ bảy", "Saturday"},
}

var shortWeekdays = [...]Text{{"CN", "Sun"}, {"T2", "Mon"}, {"T3", "Tue"}, {"T4", "Wed"}, {"T5", "Thu"}, {"T6", "Fri"}, {"T7", "Sat"}}

// Weekday names a day of the week as it stands within a sentence.
func Weekday(d time.Weekday) Text { return weekdays[d] }

// ShortWeekday names a day of the week where there is little room.
func ShortWeekday(d time.Weekday) Text { return shortWeekdays[d] }

// Normalise gives the text of a file as it is meant, whatever program saved it: without a
// byte order mark, with one kind of line end, letters and accents composed.
func Normalise(text string) string {
	text = strings.TrimPrefix(text, "\ufeff")
	if strings.Contains(text, "\r") {
		text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	}
	return norm.NFC.String(text)
}

// Fold gives a name as people compare names: letters and digits alone, small, without
// diacritics. "Một cửa", "mot-cua" and "MOT CUA" are one.
func Fold(s string) string {
	return strings.Map(func(r rune) rune {
		switch r = unicode.ToLower(r); {
		case r == 'đ':
			return 'd' // no mark stands on it that could be taken away
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			return r
		}
		return -1
	}, norm.NFD.String(s))
}

// Distance counts the letters to insert, remove, change or swap with their
// neighbour to make b of a.
func Distance(a, b string) int {
	x, y := []rune(a), []rune(b)
	before, last, row := make([]int, len(y)+1), make([]int, len(y)+1), make([]int, len(y)+1)
	for j := range row {
		row[j] = j
	}
	for i := range x {
		before, last, row = last, row, before
		row[0] = i + 1
		for j := range y {
			change := last[j]
			if x[i] != y[j] {
				change++
			}
			row[j+1] = min(change, last[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && x[i] == y[j-1] && x[i-1] == y[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
	}
	return row[len(y)]
}

// IsNear reports whether a name may be a slip for another: at most a third of its
// letters differ.
func IsNear(a, b string) bool { return Distance(a, b) <= utf8.RuneCountInString(a)/3 }
