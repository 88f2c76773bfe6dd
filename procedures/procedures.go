// Package procedures embeds the data that ships with motcua: the catalogue of procedures,
// examples, sample districts, calendars and skeletons for new files, the reference
// of the language, and its JSON Schema for editors.
//
// It holds no rules. Procedures and districts are returned as bytes for package source to
// read; [Calendar] returns a parsed value.
//
//	b, err := procedures.Load("certified-copy")
//	machine, _, faults := source.Procedure("certified-copy.yaml", b, procedures.Load)
//
// The API of this package may change in any release.
package procedures

import (
	"embed"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

//go:embed catalogue/*.yaml examples/*.yaml retired/*.yaml districts/*.yaml calendars/*.yaml skeletons/*.yaml
//go:embed LANGUAGE.md procedure.schema.json
var files embed.FS

// collection is one kind of shipped file.
type collection struct {
	what   i18n.Text
	folder string
}

var (
	catalogue = collection{i18n.T("procedure"), "catalogue"}
	examples  = collection{catalogue.what, "examples"}
	retired   = collection{catalogue.what, "retired"}
	districts = collection{i18n.T("sample district"), "districts"}
	calendars = collection{i18n.T("calendar"), "calendars"}
)

// names returns the names in the collection, sorted.
func (c collection) names() []string {
	entries, _ := files.ReadDir(c.folder) // embedded: cannot fail
	var list []string
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), ".yaml"); ok {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}

func (c collection) load(name string) ([]byte, error) {
	if !strings.ContainsAny(name, "./") {
		if b, err := files.ReadFile(c.folder + "/" + name + ".yaml"); err == nil {
			return b, nil
		}
	}
	return nil, &UnknownError{What: c.what, Name: name, Have: c.names()}
}

// UnknownError reports a name that is not among the shipped files.
type UnknownError struct {
	What i18n.Text // the kind of file
	Name string
	Have []string // the names that exist, sorted
}

func (e *UnknownError) Error() string { return e.Text().EN }

// Text returns the message in both languages, with the names that exist.
func (e *UnknownError) Text() i18n.Text {
	return i18n.T("no %s %q; available: %s", e.What, e.Name, strings.Join(e.Have, ", "))
}

// Names returns the names of the procedures in the catalogue, sorted.
func Names() []string { return catalogue.names() }

// Load returns the file of a shipped procedure: one of the catalogue; an example, which no
// Vietnamese district runs; or one that has left the catalogue, which older files may still name.
// The caller owns the bytes. The error is an *UnknownError.
func Load(name string) ([]byte, error) {
	for _, unlisted := range []collection{examples, retired} {
		if b, err := unlisted.load(name); err == nil {
			return b, nil
		}
	}
	return catalogue.load(name)
}

// Districts returns the names of the sample districts, sorted.
func Districts() []string { return districts.names() }

// CityOffices is the sample district of the offices that audit and administer all the others.
// It runs no procedures.
const CityOffices = "thanh-pho"

// Wards returns the names of the sample districts other than [CityOffices], sorted.
func Wards() []string {
	return slices.DeleteFunc(Districts(), func(name string) bool { return name == CityOffices })
}

// District returns the file of a sample district. The error is an
// *UnknownError.
func District(name string) ([]byte, error) { return districts.load(name) }

// Calendar returns a shipped calendar: a version of Viet Nam's national calendar, "england" for
// England and Wales, or plain weekdays for imported event logs. The error is an *UnknownError.
func Calendar(name string) (*calendar.Calendar, error) {
	if c, ok := parsed.Load(name); ok {
		return c.(*calendar.Calendar), nil
	}
	b, err := calendars.load(name)
	if err != nil {
		return nil, err
	}
	c, err := source.Calendar(name+".yaml", b)
	if err != nil {
		return c, err
	}
	parsed.Store(name, c)
	return c, nil
}

// parsed caches calendars by name. They are immutable.
var parsed sync.Map

// Schema returns the JSON Schema of procedure files. The caller owns the bytes.
func Schema() []byte {
	b, _ := files.ReadFile("procedure.schema.json") // embedded: cannot fail
	return b
}

// Reference returns the reference of the procedure language, which is the file LANGUAGE.md, in English Markdown.
func Reference() string {
	b, _ := files.ReadFile("LANGUAGE.md") // embedded: cannot fail
	return string(b)
}
