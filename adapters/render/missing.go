package render

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxMissingNamed is how many missing districts a text names.
const maxMissingNamed = 20

// missingText returns one line, or "" if nothing is missing. It names twenty districts and counts the rest.
func missingText(m view.Missing, lang i18n.Lang) string {
	if len(m) == 0 {
		return ""
	}
	p := NewPrinter(lang)
	var titles []string
	for _, d := range m[:min(len(m), maxMissingNamed)] {
		titles = append(titles, d.Title)
	}
	named := strings.Join(titles, ", ")
	if more := len(m) - len(titles); more > 0 {
		named += p.Say("districts:: and %d more", more)
	}
	p.Line("%s", p.Say("Incomplete: the data of %s cannot be read right now.", named))
	return p.String()
}
