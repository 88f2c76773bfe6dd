package officefile

import (
	"regexp"
	"strings"
)

// font holds the formatting that changes what a piece of text says. A list with a struck-out "7" before "5 ngày", or a
// raised footnote number after the "5", means five days.
type font struct{ isStruck, isHidden, isRaised bool }

// raisedStart and raisedEnd enclose raised text until its cell is complete. XML cannot contain these characters.
const raisedStart, raisedEnd = "\x0e", "\x0f"

// apply returns what text contributes to its cell. The whole cell must then go through [withoutFootnotes].
func (f font) apply(text string) string {
	switch {
	case f.isStruck || f.isHidden:
		return ""
	case f.isRaised:
		return raisedStart + text + raisedEnd
	}
	return text
}

// raisedText captures raised text, with a unit before it as in "m²" and "15h⁰⁰", and a slash after it as in "¹/2".
var raisedText = regexp.MustCompile(`((?:^|[\d\s/])[kc]?m|\dh)?\x0e([^\x0f]*)\x0f(/?)`)

// withoutFootnotes removes the raised footnote marks from a cell, and makes its other raised text plain.
func withoutFootnotes(cell string) string {
	if !strings.Contains(cell, raisedStart) {
		return cell
	}
	return raisedText.ReplaceAllStringFunc(strings.ReplaceAll(cell, raisedEnd+raisedStart, ""), func(match string) string {
		parts := raisedText.FindStringSubmatch(match)
		unit, raised, slash := parts[1], parts[2], parts[3]
		if unit+slash == "" {
			raised = strings.Trim(raised, "0123456789*()[],")
		}
		return unit + raised + slash
	})
}
