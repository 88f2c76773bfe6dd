// Package procedures ships the unified catalogue as data: one file for each
// procedure, sample districts, calendars, indicator frameworks, and skeletons to begin
// one's own from. The JSON Schemas beside this file serve editors.
//
// It holds no rules: package source reads procedures, and what [Calendar] and
// [Framework] give has been read already.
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

// collection is one kind of files that ship.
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

// names lists what stands on a shelf, sorted.
func (s collection) names() []string {
	entries, _ := files.ReadDir(s.folder) // embedded: cannot fail
	var list []string
	for _, e := range entries {
		if name, ours := strings.CutSuffix(e.Name(), s.suffix); ours && !strings.Contains(name, ".") {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}

func (s collection) load(name string) ([]byte, error) {
	if !strings.ContainsAny(name, "./") {
		if b, err := files.ReadFile(s.folder + "/" + name + s.suffix); err == nil {
			return b, nil
		}
	}
	return nil, &UnknownError{What: s.what, Name: name, Have: s.names()}
}

// UnknownError says that nothing of that name ships.
type UnknownError struct {
	What i18n.Text // what was asked for
	Name string
	Have []string // what there is, sorted
}

func (e *UnknownError) Error() string { return e.Text().EN }

// Text says so in both languages, and what there is.
func (e *UnknownError) Text() i18n.Text {
	return i18n.Textf("không có %s %q; có: %s", "no %s %q; there are: %s", e.What, e.Name, strings.Join(e.Have, ", "))
}

// Names lists the procedures that ship, sorted.
func Names() []string { return catalogue.names() }

// Load returns the file of a procedure that ships. The bytes are the caller's.
// The error is an *UnknownError.
func Load(name string) ([]byte, error) { return catalogue.load(name) }

// Mapping returns the file that says how the log of a foreign system reads as
// cases of that procedure. The error is an *UnknownError.
func Mapping(name string) ([]byte, error) { return mappings.load(name) }

// Districts lists the sample districts, sorted.
func Districts() []string { return districts.names() }

// District returns the file of a sample district. The error is an
// *UnknownError.
func District(name string) ([]byte, error) { return districts.load(name) }

// Calendars lists the calendars that ship, sorted.
func Calendars() []string { return calendars.names() }

// Calendar returns a calendar that ships: the national one of Viet Nam in its versions, or
// plain weekdays for foreign logs. The error is an *UnknownError.
func Calendar(name string) (*calendar.Calendar, error) {
	return loadParsed(calendars, name, source.Calendar)
}

// Frameworks lists the indicator frameworks that ship, sorted.
func Frameworks() []string { return frameworks.names() }

// Framework returns an indicator framework that ships, "standard" for a district that names
// none. The error is an *UnknownError.
func Framework(name string) (*finding.Framework, error) {
	return loadParsed(frameworks, cmp.Or(name, "standard"), ReadFramework)
}

// ReadFramework reads the file of an indicator framework; file is its name in messages. The
// error is a *source.Error with all faults.
func ReadFramework(file string, b []byte) (f *finding.Framework, err error) {
	_, err = source.Framework(file, b, func(d indicator.Data) (faults []indicator.Fault) {
		f, faults = finding.NewFramework(d)
		return faults
	})
	return f, err
}

// parsed are the calendars and frameworks that were read, by the names of their files: none
// ever changes.
var parsed sync.Map

func loadParsed[T any](s collection, name string, parse func(file string, b []byte) (*T, error)) (*T, error) {
	file := s.folder + "/" + name
	if x, there := parsed.Load(file); there {
		return x.(*T), nil
	}
	b, err := s.load(name)
	if err != nil {
		return nil, err
	}
	x, err := parse(name+s.suffix, b)
	if err == nil {
		parsed.Store(file, x)
	}
	return x, err
}
