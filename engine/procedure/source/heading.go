package source

import (
	"bytes"
	"slices"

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
	Decision     string        // as in [procedure.Legal]
	From         calendar.Date // likewise
	Confidential bool
}

// headingKeys are the top-level keys that make up a Heading.
var headingKeys = []string{"procedure", "version", "code", "level", "title", "legal", "confidential"}

// ReadHeading returns the heading of a procedure file that has no errors. It parses only the lines
// of these keys if it can, which is many times faster than [Read]. For an invalid file the result
// may be incomplete.
func ReadHeading(b []byte) Heading {
	d := &procedure.Definition{}
	r, _ := decodeFile("", headingLines(b), headerKeys(d))
	if len(r.faults) > 0 || d.Name == "" || d.Version == 0 || d.Title.IsZero() {
		d = Read(b).Definition
	}
	return Heading{
		Name: d.Name, Version: d.Version, Code: d.Code, Level: d.Level, Title: d.Title, Decision: d.Legal.Decision, From: d.Legal.From,
		Confidential: d.Confidential,
	}
}

// headingLines returns the lines of the heading's keys. It returns none if a line at the margin is
// not a plain key, since the file is then laid out in some other way.
func headingLines(b []byte) (lines []byte) {
	isWanted := false
	for line := range bytes.Lines(b) {
		if !bytes.ContainsAny(line[:1], " #-\r\n") {
			key, _, _ := bytes.Cut(line, []byte(":"))
			if bytes.ContainsFunc(key, func(c rune) bool { return (c < 'a' || c > 'z') && c != '_' }) {
				return nil
			}
			isWanted = slices.Contains(headingKeys, string(key))
		}
		if isWanted {
			lines = append(lines, line...)
		}
	}
	return lines
}
