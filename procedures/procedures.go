// Package procedures provides the data files that are built into motcua: ready-made procedures, sample districts,
// working calendars, and starter files for writing your own. It also holds the reference manual and the JSON Schema of
// the procedure language. The motcua commands and the web pages use it, and so can a program that embeds the engine.
//
// Procedures and districts are returned as YAML, which package source parses. [Calendar] returns a parsed value.
//
//	b, err := procedures.Load("certified-copy")
//	machine, _, diagnostics := source.Procedure("certified-copy.yaml", b, procedures.Load)
//
// The API of this package may change in any release.
package procedures

import (
	"embed"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

//go:embed catalogue/*.yaml examples/*.yaml districts/*.yaml calendars/*.yaml skeletons/*.yaml
//go:embed LANGUAGE.md procedure.schema.json
var files embed.FS

// collection is a folder of embedded YAML files of one kind, such as calendars.
type collection struct {
	what   i18n.Text
	folder string
}

var (
	catalogue = collection{i18n.T("procedure"), "catalogue"}
	examples  = collection{catalogue.what, "examples"}
	districts = collection{i18n.T("sample district"), "districts"}
	calendars = collection{i18n.T("calendar"), "calendars"}
)

// names returns the sorted names of the collection's files, without the ".yaml" extension.
func (c collection) names() []string {
	entries, _ := files.ReadDir(c.folder) // cannot fail, because the folder is embedded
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

// UnknownError is returned when no built-in procedure, district or calendar has the requested name.
type UnknownError struct {
	What i18n.Text // the kind of file, such as "calendar"
	Name string
	Have []string // the available names, sorted
}

func (e *UnknownError) Error() string { return e.Text().EN }

// Text returns the error message in Vietnamese and English. The message lists the available names.
func (e *UnknownError) Text() i18n.Text {
	if e.What == calendars.what && strings.HasSuffix(strings.ToLower(e.Name), ".ics") {
		return i18n.T("%q is an iCalendar file; make a calendar from it with motcua calendar new NAME --holidays FILE.ics", e.Name)
	}
	return i18n.T("no %s %q; available: %s", e.What, e.Name, strings.Join(e.Have, ", "))
}

// Names returns the sorted names of the built-in procedures. It omits the examples, which [Load] also accepts.
func Names() []string { return catalogue.names() }

// Load returns the YAML file of the named built-in procedure, or an [*UnknownError]. The caller may modify the bytes.
//
// Load also accepts the examples, which only illustrate a feature, and which [Names] does not list.
func Load(name string) ([]byte, error) {
	if b, err := examples.load(name); err == nil {
		return b, nil
	}
	return catalogue.load(name)
}

// Districts returns the names of the sample districts, sorted.
func Districts() []string { return districts.names() }

// CityOffices is the name of the sample district whose offices audit and administer all the other sample districts. It
// runs no procedures.
const CityOffices = "thanh-pho"

// Wards returns the sorted names of the sample districts that run procedures, which is all of them except
// [CityOffices].
func Wards() []string {
	return slices.DeleteFunc(Districts(), func(name string) bool { return name == CityOffices })
}

// District returns the YAML file of the named sample district, or an [*UnknownError].
func District(name string) ([]byte, error) { return districts.load(name) }

// Calendar returns the named built-in calendar of office hours and holidays, or an [*UnknownError]. The names are:
//
//   - "vietnam": Viet Nam's national calendar
//   - "vietnam-2026-swap": the same, with a proposed swap of two days in November 2026
//   - "england": England and Wales
//   - "weekdays": Monday to Friday without holidays, for imported event logs and tests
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

// parsed caches the results of [Calendar] by name. Calendars are immutable, so callers can share them.
var parsed sync.Map

// Schema returns the JSON Schema for procedure files, for use in editors. The caller may modify the bytes.
func Schema() []byte {
	b, _ := files.ReadFile("procedure.schema.json") // cannot fail, because the file is embedded
	return b
}

// Reference returns LANGUAGE.md, the English reference manual for writing procedure files, as Markdown.
func Reference() string {
	b, _ := files.ReadFile("LANGUAGE.md") // cannot fail, because the file is embedded
	return string(b)
}
