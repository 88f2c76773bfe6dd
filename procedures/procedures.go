// Package procedures embeds the data that ships with motcua: the catalogue of procedures,
// sample districts, calendars, indicator frameworks, and skeletons for new files. The JSON
// Schemas in this folder are for editors.
//
// It holds no rules. Procedures and districts are returned as bytes for package source to
// read; [Calendar] and [Framework] return parsed values.
//
//	b, err := procedures.Load("certified-copy")
//	machine, _, faults := source.Procedure("certified-copy.yaml", b, procedures.Load)
package procedures

import (
	"cmp"
	"embed"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

//go:embed catalogue/*.yaml districts/*.yaml calendars/*.yaml indicators/*.yaml skeletons/*.yaml
var files embed.FS

// collection is one kind of shipped file.
type collection struct {
	what           i18n.Text
	folder, suffix string
}

var (
	catalogue  = collection{i18n.Text{VI: "thủ tục", EN: "procedure"}, "catalogue", ".yaml"}
	mappings   = collection{i18n.Text{VI: "bảng ánh xạ", EN: "mapping"}, "catalogue", ".mapping.yaml"}
	districts  = collection{i18n.Text{VI: "địa phương mẫu", EN: "sample district"}, "districts", ".yaml"}
	calendars  = collection{i18n.Text{VI: "lịch", EN: "calendar"}, "calendars", ".yaml"}
	frameworks = collection{i18n.Text{VI: "bộ chỉ số", EN: "indicator framework"}, "indicators", ".yaml"}
)

// names returns the names in the collection, sorted.
func (c collection) names() []string {
	entries, _ := files.ReadDir(c.folder) // embedded: cannot fail
	var list []string
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), c.suffix); ok && !strings.Contains(name, ".") {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}

func (c collection) load(name string) ([]byte, error) {
	if !strings.ContainsAny(name, "./") {
		if b, err := files.ReadFile(c.folder + "/" + name + c.suffix); err == nil {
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
	return i18n.Textf("không có %s %q; có: %s", "no %s %q; available: %s", e.What, e.Name, strings.Join(e.Have, ", "))
}

// Names returns the names of the shipped procedures, sorted.
func Names() []string { return catalogue.names() }

// Load returns the file of a shipped procedure. The caller owns the bytes. The error is an
// *UnknownError.
func Load(name string) ([]byte, error) { return catalogue.load(name) }

// Mapping returns the file that maps the log of a foreign system to cases of the named
// procedure. The error is an *UnknownError.
func Mapping(name string) ([]byte, error) { return mappings.load(name) }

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

// Calendars returns the names of the shipped calendars, sorted.
func Calendars() []string { return calendars.names() }

// Calendar returns a shipped calendar: a version of Viet Nam's national calendar, or plain
// weekdays for foreign logs. The error is an *UnknownError.
func Calendar(name string) (*calendar.Calendar, error) {
	return loadParsed(calendars, name, source.Calendar)
}

// Frameworks returns the names of the shipped indicator frameworks, sorted.
func Frameworks() []string { return frameworks.names() }

// Framework returns a shipped indicator framework. An empty name means "standard". The error
// is an *UnknownError.
func Framework(name string) (*finding.Framework, error) {
	return loadParsed(frameworks, cmp.Or(name, "standard"), ReadFramework)
}

// ReadFramework reads the file of an indicator framework. file is used only to label faults.
// The error is a *source.Error with all faults.
func ReadFramework(file string, b []byte) (f *finding.Framework, err error) {
	_, err = source.Framework(file, b, func(d indicator.Data) (faults []indicator.Fault) {
		f, faults = finding.NewFramework(d)
		return faults
	})
	return f, err
}

// parsed caches calendars and frameworks by file name. They are immutable.
var parsed sync.Map

func loadParsed[T any](c collection, name string, parse func(file string, b []byte) (*T, error)) (*T, error) {
	file := c.folder + "/" + name
	if x, ok := parsed.Load(file); ok {
		return x.(*T), nil
	}
	b, err := c.load(name)
	if err != nil {
		return nil, err
	}
	x, err := parse(name+c.suffix, b)
	if err == nil {
		parsed.Store(file, x)
	}
	return x, err
}
