package source

// File is the YAML text of a procedure to publish, or of a district's configuration to load.
type File struct {
	// Name identifies the file in error messages, such as "ward.yaml".
	Name string
	Text []byte
	// Beside finds the procedure and calendar files that this file refers to, typically in the same folder. It may be
	// nil.
	Beside Lookup
	// IsNational asks for a check that every state has a status code for Viet Nam's national portal (C44). The check is
	// optional only for the server's operator; for anybody else who publishes, this field is treated as true. A
	// procedure without Vietnamese text is never checked.
	IsNational bool
}

// Lookup returns the contents of the file that declares the named procedure or calendar. If there is no such file, it
// returns nil bytes or an error. It may be called concurrently.
//
// When a district file is loaded, each procedure is first looked up as NAME@VERSION, and then by its name alone. A
// Lookup may return a *[DuplicateError] if two files declare the same version.
type Lookup func(name string) ([]byte, error)
