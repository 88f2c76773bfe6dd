package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxMissingNamed is the most districts or cases that a warning about incomplete data lists by name. The rest are only
// counted.
const maxMissingNamed = 20

// missingText returns a one-line warning that a response is incomplete because some districts could not be read. It
// names up to maxMissingNamed districts and counts the rest. It returns "" if m is empty.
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

// damagedText returns a one-line warning that a response is incomplete because the journals of some cases are corrupt.
// It returns "" if there are no such cases.
func damagedText(damaged []view.DamagedCase, lang i18n.Lang) string {
	if len(damaged) == 0 {
		return ""
	}

	p := NewPrinter(lang)
	list := damagedList(damaged, lang)
	p.Line("%s", p.Tr("Incomplete: the data of %s is damaged and cannot be shown. Tell an administrator.", list))
	return p.String()
}

// damagedList returns a comma-separated list of cases with corrupt journals, for use in a warning. It lists at most
// maxMissingNamed case numbers and counts the rest. Cases whose numbers are hidden from the reader are counted
// separately.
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
		items = append(items, p.Tr("%d {case|cases} whose case number cannot be shown", unnamed))
	}
	return strings.Join(items, ", ")
}

// incompleteText returns warning lines about the unreadable districts and corrupt cases that a response leaves out. It
// returns "" if the response is complete.
func incompleteText(asOf view.AsOf, lang i18n.Lang) string {
	return missingText(asOf.Missing, lang) + damagedText(asOf.Damaged, lang)
}
