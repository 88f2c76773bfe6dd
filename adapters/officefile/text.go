package officefile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Clean normalises the text of a cell for display and comparison. It trims and collapses white space, removes control
// and invisible characters, and composes accents (Unicode NFC). It also replaces look-alike characters, such as a
// Cyrillic о in a Latin word.
func Clean(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, s)
	return strings.Join(strings.Fields(i18n.Plain(s)), " ")
}

// unreadStart and unreadEnd enclose what a cell holds but the package could not read. The mark is part of the text, so
// it stays with a cell that is merged, repeated or saved in a worksheet, until the user replaces it. Within a mark,
// shownAs separates a stored value from its number format.
const unreadStart, unreadEnd, shownAs = "⟦", "⟧", " → "

// unread returns the mark for content that cannot be read reliably, such as "⟦OMATH 1 2⟧" or "⟦20 → 0.000⟧".
func unread(what string) string { return unreadStart + what + unreadEnd }

// errorValue matches what a spreadsheet shows in place of a value. It remains as text in a CSV file or a Word table.
var errorValue = regexp.MustCompile(`#(?:N/A\b|NAME\?|(?:REF|DIV/0|VALUE|NUM|NULL|SPILL|CALC)!)|` +
	`^\s*(?:###+|Err:\d{3})\s*$`)

// markSymbols marks the characters of fonts such as Symbol and Wingdings as [unread], because their meaning depends on
// the font. It replaces those that serve as bullets with ordinary characters.
func markSymbols(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return unicode.Is(unicode.Co, r) }) {
		return text
	}
	return symbols.ReplaceAllString(symbolBullets.Replace(text), unread("SYM"))
}

var (
	symbols       = regexp.MustCompile(`\p{Co}+`)
	symbolBullets = strings.NewReplacer("\uf02b", "+", "\uf02d", "-", "\uf0b7", "•")
)

// CheckCells returns an [i18n.Error] about the first cell that must not be used, because its text may differ from what
// the author meant. Such a cell has an equation, a drawing, a misleading number format, or an error such as "#REF!".
// The caller should add the cell's position.
func CheckCells(cells ...string) error {
	const maxQuoted = 120
	for _, cell := range cells {
		_, rest, isMarked := strings.Cut(cell, unreadStart)
		if !isMarked && !strings.Contains(cell, "#") && !strings.Contains(cell, "Err:") { // faster than errorValue
			continue
		}

		what, _, _ := strings.Cut(rest, unreadEnd)
		what = fmt.Sprintf("%.*s", maxQuoted, Clean(what))
		switch stored, format, isFormatted := strings.Cut(what, shownAs); {
		case isFormatted:
			return i18n.NewError("a cell stores “%s”, but its number format “%s” shows something else; set the format to General, and type what the cell should say", stored, format)
		case errorValue.MatchString(cell):
			return i18n.NewError("a cell shows the error “%s”; type the value in its place", strings.TrimSpace(errorValue.FindString(cell)))
		case isMarked:
			return i18n.NewError("a cell has something that cannot be read, such as an equation, a drawing, a symbol or a raised number (%s); replace it with ordinary text, or delete it", unread(what))
		}
	}
	return nil
}

// IsDitto reports whether a cell says "same as above": "Như trên", "nt", "ditto", or a quotation mark on its own.
func IsDitto(cell string) bool {
	const maxDitto = 40 // in bytes
	return len(cell) <= maxDitto && (slices.Contains([]string{"nhutren", "nt", "ditto"}, i18n.Fold(cell)) ||
		slices.Contains([]string{`"`, "”", "“", "〃", "''"}, strings.Trim(Clean(cell), "-–. ")))
}
