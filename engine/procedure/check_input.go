package procedure

import (
	"regexp"
	"strconv"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// This file checks the keys of fields and documents that say what a form accepts (C04).

// The expected values that those faults quote, in the form that the arguments of a fault have.
var (
	wantBounded    = i18n.T("a field of type string, integer, money or decimal").String()
	wantLength     = i18n.T("a number of characters from 1 to 4000").String()
	wantWholeBound = i18n.T("a whole number of at most 15 digits").String()
	wantAboveMin   = i18n.T("a number no less than min").String()
	wantTextField  = i18n.T("a field of type string").String()
	wantHelp       = i18n.T("a text that says in words what the pattern allows").String()
	wantShort      = i18n.T("a pattern of at most 400 characters").String()
	wantPattern    = i18n.T("a regular expression in the syntax that Go and JavaScript share").String()
	wantNoFiller   = i18n.T("office or parent, because an applicant never gives this field").String()
	wantFileSize   = i18n.T("a size from 1 KB to 200 MB").String()
)

// wholeBound matches a bound of an Integer or of Money. JavaScript holds a number of 15 digits exactly.
var wholeBound = regexp.MustCompile(`^(?:0|-?[1-9]\d{0,14})$`)

// checkFieldInput checks the keys by, min, max and pattern of a field whose type is valid.
func (c *compiler) checkFieldInput(path string, field *Field) {
	if field.By != "" {
		checkOneOf(c, path+".by", field.By, fillers)
	}
	if field.By == ByApplicant && !field.MayFill(ByApplicant) {
		c.addError("C04", path+".by", field.By, wantNoFiller)
	}

	c.checkBound(path+".min", field.Min, field.Type)
	c.checkBound(path+".max", field.Max, field.Type)
	if isLess(field.Max, field.Min) {
		c.addError("C04", path+".max", field.Max, wantAboveMin)
	}

	if field.Pattern != "" {
		c.checkPattern(path, field)
	}
}

// checkBound checks the min or the max of a field, if it has one.
func (c *compiler) checkBound(path, bound string, fieldType Type) {
	if bound == "" {
		return
	}

	switch fieldType {
	case String: // the bound of a text is its length
		// Atoi gives 0 for what is no number. It accepts spellings such as +5 and 05, which wholeBound refuses.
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
	default:
		c.addError("C04", path, bound, wantBounded)
	}
}

// checkPattern checks the pattern of the field at path, and that help explains it.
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

// checkFiles checks the keys accept and max_size of a document.
func (c *compiler) checkFiles(path string, doc *Document) {
	c.checkSet(path+".accept", toStrings(doc.Accept), func(at, name string) {
		checkOneOf(c, at, FileType(name), FileTypes)
	})

	// A definition that was built in Go may have any number of bytes, but a file can only write whole KB.
	size := doc.MaxSize
	if size < 0 || size > largestFileSize || size%KB != 0 {
		c.addError("C04", path+".max_size", size.String(), wantFileSize)
	}
}
