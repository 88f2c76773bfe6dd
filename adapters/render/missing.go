package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxMissingNamed is how many missing districts a text names.
const maxMissingNamed = 20

// missingText returns one line, or "" if nothing is missing. It names up to twenty districts and counts the rest.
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
		named += p.Tr("districts:: and %d more", more)
	}
	p.Line("%s", p.Tr("Incomplete: the data of %s cannot be read right now.", named))
	return p.String()
}

// damagedText returns one line, or "" if no case is damaged.
func damagedText(damaged []view.DamagedCase, lang i18n.Lang) string {
	if len(damaged) == 0 {
		return ""
	}

	p := NewPrinter(lang)
	list := damagedList(damaged, lang)
	p.Line("%s", p.Tr("Incomplete: the data of %s is damaged and cannot be shown. Tell an administrator.", list))
	return p.String()
}

// damagedList names as many cases as missingText names districts, and counts the rest.
func damagedList(damaged []view.DamagedCase, lang i18n.Lang) string {
	var numbers []string
	for _, c := range damaged {
		if c.Number != "" {
			numbers = append(numbers, c.Number)
		}
	}

	p := NewPrinter(lang)
	items := slices.Clone(numbers[:min(len(numbers), maxMissingNamed)])
	if more := len(numbers) - len(items); more > 0 {
		items = append(items, p.Tr("%d other {case|cases}", more))
	}
	if unnamed := len(damaged) - len(numbers); unnamed > 0 {
		items = append(items, p.Tr("%d {case|cases} that cannot be named", unnamed))
	}
	return strings.Join(items, ", ")
}

// incompleteText says which districts and cases a response lacks, or is "".
func incompleteText(asOf view.AsOf, lang i18n.Lang) string {
	return missingText(asOf.Missing, lang) + damagedText(asOf.Damaged, lang)
}
