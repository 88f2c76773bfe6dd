package procedure

import (
	"regexp"
	"strconv"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// This file validates the keys that restrict what a form accepts for a field or document. Violations are error C04.

// Descriptions of valid values, which complete the message of error C04 after the word "expected".
var (
	wantBounded    = i18n.T("a field of type string, integer, money, decimal or date").String()
	wantLength     = i18n.T("a number of characters from 1 to 4000").String()
	wantWholeBound = i18n.T("a whole number of at most 15 digits").String()
	wantAboveMin   = i18n.T("a number no less than min").String()
	wantDateBound  = i18n.T("a date such as 1900-01-01, or “today”").String()
	wantAfterMin   = i18n.T("a date no earlier than min").String()
	wantTextField  = i18n.T("a field of type string").String()
	wantHelp       = i18n.T("a text that says in words what the pattern allows").String()
	wantShort      = i18n.T("a pattern of at most 400 characters").String()
	wantPattern    = i18n.T("a regular expression in the syntax that Go and JavaScript share").String()
	wantNoFiller   = i18n.T("“office” or “parent”, because an applicant never fills in this field").String()
	wantFileSize   = i18n.T("a size from 1 KB to 200 MB").String()
)

// wholeBound matches a valid "min" or "max" of an Integer or Money field. It allows at most 15 digits, which JavaScript
// can represent exactly.
var wholeBound = regexp.MustCompile(`^(?:0|-?[1-9]\d{0,14})$`)

// checkFieldInput validates the keys that restrict the input of a field: who may fill it ("by"), its bounds ("min" and
// "max") and its "pattern". The field's type must already have been validated.
func (c *compiler) checkFieldInput(path string, field *Field) {
	if field.By != "" {
		c.checkOneOf(path+".by", field.By, fillers)
	}
	if field.By == ByApplicant && !field.MayFill(ByApplicant) {
		c.addError("C04", path+".by", field.By, wantNoFiller)
	}

	c.checkBound(path+".min", field.Min, field.Type)
	c.checkBound(path+".max", field.Max, field.Type)
	if isLess(field.Max, field.Min) {
		c.addError("C04", path+".max", field.Max, wantAboveMin)
	}
	first, hasFirst := calendar.ParseDate(field.Min)
	last, hasLast := calendar.ParseDate(field.Max)
	if hasFirst && hasLast && last < first {
		c.addError("C04", path+".max", field.Max, wantAfterMin)
	}

	if field.Pattern != "" {
		c.checkPattern(path, field)
	}
}

// checkBound validates bound, the text of a field's "min" or "max" key, and records error C04 if it does not suit
// fieldType. For a number or a date the bound limits the value, and for a string it limits the length. Other types
// cannot have bounds. An empty bound means that the key is absent.
func (c *compiler) checkBound(path, bound string, fieldType Type) {
	if bound == "" {
		return
	}

	switch fieldType {
	case String:
		// Ignore the error, because Atoi returns 0 for a non-number. Also match wholeBound, because Atoi accepts
		// spellings such as +5 and 05.
		length, _ := strconv.Atoi(bound)
		if !wholeBound.MatchString(bound) || length < 1 || length > MaxLength {
			c.addError("C04", path, bound, wantLength)
		}
	case Integer, Money:
		if !wholeBound.MatchString(bound) {
			c.addError("C04", path, bound, wantWholeBound)
		}
	case Decimal:
		if _, ok := ParseDecimal(bound); !ok {
			c.addError("C04", path, bound, Decimal.Text().String())
		}
	case Date:
		if _, isDate := calendar.ParseDate(bound); !isDate && bound != Today {
			c.addError("C04", path, bound, wantDateBound)
		}
	default:
		c.addError("C04", path, bound, wantBounded)
	}
}

// checkPattern validates the regular expression that a field's values must match. The field must be a string, and must
// have a help text that explains the pattern in words.
func (c *compiler) checkPattern(path string, field *Field) {
	if field.Type != String {
		c.addError("C04", path+".pattern", "pattern", wantTextField)
		return
	}
	if field.Help.IsZero() {
		c.addError("C04", path+".help", "help", wantHelp)
	}

	if utf8.RuneCountInString(field.Pattern) > maxPattern {
		c.addError("C04", path+".pattern", "pattern", wantShort)
		return
	}
	if compiled, faulty := compilePattern(field.Pattern); compiled == nil {
		c.addError("C04", path+".pattern", faulty, wantPattern)
	}
}

// checkFiles validates a document's restrictions on uploads: the allowed file types ("accept") and the maximum file
// size ("max_size").
func (c *compiler) checkFiles(path string, doc *Document) {
	c.checkSet(path+".accept", toStrings(doc.Accept), func(at, name string) {
		c.checkOneOf(at, FileType(name), FileTypes)
	})

	// A Definition built in Go can have any size in bytes, but a procedure file can express only whole kilobytes.
	size := doc.MaxSize
	if size < 0 || size > largestFileSize || size%KB != 0 {
		c.addError("C04", path+".max_size", size.String(), wantFileSize)
	}
}
