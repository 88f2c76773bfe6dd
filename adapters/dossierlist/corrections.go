package dossierlist

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Corrections are the user's meanings for headings. They override the built-in table.
type Corrections map[string]Meaning

// correctable lists the meanings that a correction can give.
const correctable = "code, due, unit, officer, status, received, filed, ended, procedure, field, applicant, phone, none"

// Add parses and adds a correction such as "Hạn xử lý=due". The error explains the
// syntax in both languages.
func (c Corrections) Add(correction string) error {
	i := max(0, strings.LastIndexByte(correction, '='))
	heading, word := clean(correction[:i]), strings.TrimSpace(correction[min(i+1, len(correction)):])
	if headingKey(heading) == "" || !slices.Contains(strings.Split(correctable, ", "), word) {
		return i18n.NewError(`không hiểu cột %q; viết như "Hạn xử lý=due", sau dấu = là một trong: %s`,
			`column %q is not understood; write as in "Hạn xử lý=due", after = one of: %s`, correction, correctable)
	}
	c.merge(Corrections{heading: Meaning(word)})
	return nil
}

// merge adds other corrections, replacing any for the same heading.
func (c Corrections) merge(others Corrections) {
	for heading, word := range others {
		maps.DeleteFunc(c, func(old string, _ Meaning) bool { return headingKey(old) == headingKey(heading) })
		c[heading] = word
	}
}

func (c Corrections) lookup(heading string) rankedMeaning {
	key := headingKey(heading)
	for name, word := range c {
		if headingKey(name) == key {
			return rankedMeaning{word, 0}
		}
	}
	return knownHeadings[key]
}

// correctionsFile is the file in the lists' folder that stores corrections, one per
// line.
const correctionsFile = "motcua-columns.txt"

// loadCorrections reads the corrections stored in a folder.
func loadCorrections(dir string) (Corrections, error) {
	c, name := Corrections{}, filepath.Join(dir, correctionsFile)
	b, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err != nil {
		return nil, &FileError{File: name, Err: err}
	}
	for line := range strings.Lines(decode(b)) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if err := c.Add(line); err != nil {
			return nil, &FileError{File: name, Err: err}
		}
	}
	return c, nil
}

// Save adds the corrections to those stored in the lists' folder, where Open finds them,
// and returns the name of that file. name is a list or its folder.
func (c Corrections) Save(name string) (string, error) {
	if info, err := os.Stat(name); err == nil && !info.IsDir() {
		name = filepath.Dir(name)
	}
	all, err := loadCorrections(name)
	if err != nil {
		return "", err
	}
	all.merge(c)
	var text strings.Builder
	for _, heading := range slices.Sorted(maps.Keys(all)) {
		text.WriteString(heading + "=" + string(all[heading]) + "\n")
	}
	name = filepath.Join(name, correctionsFile)
	return name, os.WriteFile(name, []byte(text.String()), 0o666)
}
