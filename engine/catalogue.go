package engine

import (
	"context"
	"io/fs"
	"iter"
	"strconv"
	"sync"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/query"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Districts returns the client's district or, if it has none, all districts that the caller may see. As with
// [Client.District], their maps and lists are shared and must not be changed.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	return query.Districts(ctx, c.scope())
}

// District returns the units, officers, leave and procedures of the client's district. The maps and lists of the
// response are shared, and must not be changed.
func (c *Client) District(ctx context.Context) (view.District, error) {
	return query.District(ctx, c.scope())
}

// Calendar returns the calendar in force in the client's district. It is shared, and safe for concurrent use.
//
// A version other than "" selects that calendar instead, if one of the client's districts has recorded it.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	return query.Calendar(ctx, c.scope(), version)
}

// DistrictTitles returns the titles of the districts by id, for a sign-in page. It is fast however many there are. The
// result is shared and must not be changed.
//
// It omits a district that is unreachable, or that another continues. A district that another engine has loaded appears
// within ten seconds.
func (e *Engine) DistrictTitles(ctx context.Context) (map[string]i18n.Text, error) {
	return e.core.Districts.Titles(ctx)
}

// Procedures returns every published version, sorted by procedure and version. Each has its latest texts, and the
// districts that open new cases under it. Every officer may call it, whatever their post.
//
// After [Client.InDistrict] it reads only that district. A service that acts for no officer gets ErrDenied.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	return query.Procedures(ctx, c.scope())
}

// Procedure returns a published version of a procedure, with its file and its latest texts. Version 0 means the
// highest. An unknown version is an ErrNotFound.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	return query.Procedure(ctx, c.scope(), name, version)
}

// LookupIn returns a function for Config.Procedures that finds the procedures among files, by NAME or NAME@VERSION.
// NAME alone finds the first file that declares it. The files are read once, on first use, because a folder may hold
// those of a whole province. Asking for a NAME@VERSION that two files declare gives a [source.DuplicateError].
func LookupIn(files iter.Seq[source.File]) source.Lookup {
	found := map[string]source.File{} // by NAME and NAME@VERSION
	duplicates := map[string]error{}  // by NAME@VERSION

	readFiles := sync.OnceFunc(func() {
		for file := range files {
			if source.KindOf(file.Text) != source.KindProcedure {
				continue
			}

			// A faulty file counts under whatever name could be read. Its faults are reported when it is compiled.
			definition := source.Read(file.Text).Definition
			versioned := definition.Name + "@" + strconv.Itoa(definition.Version)
			if other, exists := found[versioned]; exists {
				duplicates[versioned] = &source.DuplicateError{
					Procedure: definition.Name,
					Version:   definition.Version,
					Files:     [2]string{other.Name, file.Name},
				}
			}

			// The first file keeps the bare name, so the caller chooses among versions by the order of the files.
			found[versioned] = file
			if _, exists := found[definition.Name]; !exists {
				found[definition.Name] = file
			}
		}
	})

	return func(name string) ([]byte, error) {
		readFiles()
		if found[name].Text == nil {
			return nil, fs.ErrNotExist
		}
		return found[name].Text, duplicates[name]
	}
}
