package source

// File is a procedure file or a district file.
type File struct {
	// Name identifies the file in error messages, such as "ward.yaml".
	Name string
	Text []byte
	// Beside finds the files that this one refers to: procedures, and a district's own calendar.
	// It may be nil.
	Beside Lookup
	// IsNational applies the rule of the shared catalogue: every state has the status code that the
	// national portal shows (C44). Only the operator may skip this rule, unless the procedure has
	// no Vietnamese texts.
	IsNational bool
}

// Lookup returns a file by the name of what it declares, and nil bytes or an error if there is
// none. It may be called concurrently. For a district file it is first called with NAME@VERSION,
// which it may answer with a *source.DuplicateError.
type Lookup func(name string) ([]byte, error)
