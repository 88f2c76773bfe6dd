package source

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Heading is what a list shows of a procedure.
type Heading struct {
	Name         string
	Version      int
	Code         string
	Level        string
	Title        i18n.Text
	Sector       i18n.Text
	Decision     string        // as in [procedure.Legal]
	From         calendar.Date // likewise
	Confidential bool
}

// HasCodeOf reports whether two procedures share a national code at one level. A procedure without a level counts as a
// commune's. A code also matches itself with a province's suffix, as in "1.000001.H05".
func (h Heading) HasCodeOf(other Heading) bool {
	isSameLevel := cmp.Or(h.Level, "commune") == cmp.Or(other.Level, "commune")
	if h.Code == "" || other.Code == "" || !isSameLevel {
		return false
	}

	for a := range strings.SplitSeq(h.Code, ", ") {
		for b := range strings.SplitSeq(other.Code, ", ") {
			if strings.HasPrefix(a+".", b+".") || strings.HasPrefix(b+".", a+".") {
				return true
			}
		}
	}
	return false
}

// headingKeys are the top-level keys that make up a Heading.
var headingKeys = []string{"procedure", "version", "code", "level", "title", "sector", "legal", "confidential"}

// ReadHeading returns the heading of a procedure file that has no errors. It parses only the lines
// of these keys if it can, which is many times faster than [Read]. For an invalid file the result
// may be incomplete.
func ReadHeading(b []byte) Heading {
	def := &procedure.Definition{}
	r, _ := decodeFile("", headingLines(b), headerKeys(def))
	isComplete := def.Name != "" && def.Version != 0 && !def.Title.IsZero()
	if len(r.diagnostics) > 0 || !isComplete {
		def = Read(b).Definition
	}

	return Heading{
		Name:         def.Name,
		Version:      def.Version,
		Code:         def.Code,
		Level:        def.Level,
		Title:        def.Title,
		Sector:       def.Sector,
		Decision:     def.Legal.Decision,
		From:         def.Legal.From,
		Confidential: def.Confidential,
	}
}

// headingLines returns the lines of the heading's keys. It returns none if a top-level key has anything but the letters
// a to z and underscores, such as a quotation mark or a brace, since the file may then be laid out in some other way.
func headingLines(b []byte) (lines []byte) {
	isForeignToKey := func(c rune) bool { return (c < 'a' || c > 'z') && c != '_' }

	isWanted := false
	for line := range bytes.Lines(b) {
		// Indented lines, comments, list items and empty lines belong to the key above them.
		startsKey := !bytes.ContainsAny(line[:1], " #-\r\n")
		if startsKey {
			key, _, _ := bytes.Cut(line, []byte(":"))
			if bytes.ContainsFunc(key, isForeignToKey) {
				return nil // ReadHeading then parses the whole file
			}
			isWanted = slices.Contains(headingKeys, string(key))
		}

		if isWanted {
			lines = append(lines, line...)
		}
	}
	return lines
}
