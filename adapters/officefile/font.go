package officefile

import (
	"regexp"
	"strings"
)

// font holds the formatting that changes what a piece of text says. A list with a struck-out "7" before "5 ngày", or a
// raised footnote number after the "5", means five days.
type font struct {
	isStruck, isHidden, isRaised, isLowered bool
	// isShifted means that Word moves the text up or down by a distance. That may be a footnote mark, or only layout.
	isShifted bool
}

// raisedStart and raisedEnd enclose raised text, and loweredStart precedes lowered text, until the cell is complete.
// XML cannot contain these characters.
const raisedStart, raisedEnd, loweredStart = "\x0e", "\x0f", "\x10"

const decimalDigits = "0123456789"

// apply returns what text contributes to its cell. The whole cell must then go through [withoutFootnotes].
func (f font) apply(text string) string {
	switch {
	case f.isStruck || f.isHidden:
		return ""
	case f.isRaised:
		return raisedStart + text + raisedEnd
	case f.isLowered:
		return loweredStart + text
	case f.isShifted && strings.ContainsAny(text, decimalDigits):
		return unread("^" + text)
	}
	return text
}

// raisedText captures raised text, with a digit or a unit before it as in "m²" and "15h⁰⁰", and a slash after it as in
// "¹/2". loweredDigits captures lowered digits that would lengthen a number, as in "5₁".
var (
	raisedText    = regexp.MustCompile(`(?:((?:^|[\d\s/])[kc]?m|\dh)|(\d))?\x0e([^\x0f]*)\x0f(/?)`)
	loweredDigits = regexp.MustCompile(`(\d)\x10(\d+)`)
)

// withoutFootnotes removes the raised footnote marks from a cell, and makes its other raised or lowered text plain.
// Digits that may be either are marked as [unread].
func withoutFootnotes(cell string) string {
	if !strings.ContainsAny(cell, raisedStart+loweredStart) {
		return cell
	}
	cell = strings.ReplaceAll(loweredDigits.ReplaceAllString(cell, "${1}"+unread("_${2}")), loweredStart, "")
	cell = strings.ReplaceAll(cell, raisedEnd+raisedStart, "")
	return raisedText.ReplaceAllStringFunc(cell, func(match string) string {
		parts := raisedText.FindStringSubmatch(match)
		unit, digit, raised, slash := parts[1], parts[2], parts[3], parts[4]
		rest := strings.Trim(raised, decimalDigits+"*()[],")
		isAlone := digit == "" && match == cell
		switch {
		case unit != "", slash != "" && digit == "":
		case slash != "", strings.ContainsAny(raised, decimalDigits) && (isAlone || strings.TrimSpace(rest) != ""):
			raised = unread("^" + raised) // such as "1¹/2", which is not 11/2
		default:
			raised = rest
		}
		return unit + digit + raised + slash
	})
}
