package source

import "github.com/motcua/motcua/engine/i18n"

// DuplicateError reports that two files declare the same procedure and version.
type DuplicateError struct {
	Procedure string
	Version   int
	Files     [2]string
}

// Error returns the message in English.
func (e *DuplicateError) Error() string { return e.Text().EN }

// Text returns the error message in Vietnamese and English.
func (e *DuplicateError) Text() i18n.Text {
	return i18n.T("%s and %s both declare %s, version %d; remove one, or give it the next version",
		e.Files[0], e.Files[1], e.Procedure, e.Version)
}
