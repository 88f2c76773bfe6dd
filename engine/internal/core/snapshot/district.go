package snapshot

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// District returns the facts about a district that responses are built from. A call reads them only once.
func (s *Snapshot) District(ctx context.Context, name string) (d *presenter.District, err error) {
	if d = s.described[name]; d == nil {
		if d, err = s.describeDistrict(ctx, name); err == nil {
			s.described[name] = d
		}
	}
	return d, err
}

func (s *Snapshot) describeDistrict(ctx context.Context, name string) (_ *presenter.District, err error) {
	d := &presenter.District{Lang: s.Lang}
	if d.Register, err = s.Districts.Register(ctx, name); err != nil {
		return nil, err
	}
	for _, log := range d.Organisation().Continues() {
		continued, err := s.Districts.Register(ctx, log)
		if err != nil {
			return nil, err
		}
		d.Continued = append(d.Continued, continued)
	}
	if d.Names, err = s.Districts.DisplayNames(ctx, name); err != nil && s.NamesAreOptional {
		d.Names = &presenter.Names{District: i18n.Verbatim(name)}
		return d, nil
	}
	return d, err
}

// Assume makes the call describe a district as d, instead of reading it.
func (s *Snapshot) Assume(d *presenter.District) { s.described[d.Register.District] = d }

// DistrictOfCase is District for a case. If another district took the case in and answers, it adds that district.
func (s *Snapshot) DistrictOfCase(ctx context.Context, f *casefile.Case) (*presenter.District, error) {
	d, err := s.District(ctx, f.District)
	home, _ := f.TakenInBy()
	if err != nil || home == "" || !s.Answers(ctx, home) {
		return d, err
	}
	key := f.District + ":" + home // no district has such a name
	if known := s.described[key]; known != nil {
		return known, nil
	}
	lineage, _, err := s.Districts.LineageOf(ctx, home)
	if err != nil { // it may be in another database by now, and the case must be readable without it
		return d, nil
	}
	receiver, err := s.District(ctx, lineage)
	if err != nil {
		return d, nil
	}
	s.described[key] = d.WithReceiver(receiver)
	return s.described[key], nil
}

// TitledDistricts returns all districts that answer, sorted by id.
func (s *Snapshot) TitledDistricts(ctx context.Context) ([]districts.TitledDistrict, error) {
	logs, err := s.AnsweringLogs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := s.Districts.LineageMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}
	titled := make([]districts.TitledDistrict, len(all))
	title := s.Today.Districts.TitleLookup(ctx, len(all))
	for i, meta := range all {
		titled[i] = districts.TitledDistrict{Metadata: meta, Title: title(meta.District).In(s.Lang)}
	}
	return titled, nil
}

// TitlesElsewhere returns the titles of other districts and of their units, keyed as a district file names them:
// "district" and "district:unit". It skips empty names, and local units, which have no colon.
func (s *Snapshot) TitlesElsewhere(ctx context.Context, districts, units []string) (map[string]string, error) {
	titles := map[string]string{}
	for _, name := range slices.Concat(districts, units) {
		district, unit, isUnit := strings.Cut(name, ":")
		if name == "" || titles[name] != "" || !isUnit && !slices.Contains(districts, name) {
			continue
		}
		if !s.Answers(ctx, district) {
			if titles[name] = s.Districts.LastTitle(district).In(s.Lang); isUnit {
				titles[name] = unit + " (" + titles[name] + ")"
			}
			continue
		}
		names, err := s.Districts.DisplayNames(ctx, district)
		if err != nil {
			return nil, err
		}
		if titles[name] = names.District.In(s.Lang); !isUnit {
			continue
		}
		if d, err := s.District(ctx, district); err == nil {
			unit = d.UnitTitle(unit)
		} else if !errors.Is(err, errs.ErrNotFound) {
			return nil, err
		}
		titles[name] = unit + " (" + titles[name] + ")"
	}
	return titles, nil
}

// History describes the changes of a register. runs are the procedures whose titles it may need.
func (s *Snapshot) History(ctx context.Context, d *presenter.District, changes []register.Change, runs []*procedure.Machine) (doc view.RegisterHistory, err error) {
	districts, units, err := presenter.Elsewhere(changes)
	if err != nil {
		return doc, errmap.Wrap(err)
	}
	titles, err := s.TitlesElsewhere(ctx, districts, units)
	if err != nil {
		return doc, err
	}
	doc, err = d.RegisterHistory(changes, runs, titles)
	return doc, errmap.Wrap(err)
}

// districtKey identifies the response for a district in one language.
type districtKey struct {
	district string
	lang     i18n.Lang
}

// cachedDistrict is the response for a district, with the data from which it was built.
type cachedDistrict struct {
	doc      view.District
	register *register.State
	names    *presenter.Names
	runs     []*procedure.Machine
}

// CachedResponse returns the part of the response for a district that is the same for all callers. Every page needs
// it, and it grows with the procedures, so it is made only when something changed.
func (s *Source) CachedResponse(d *presenter.District, runs []*procedure.Machine) view.District {
	key := districtKey{d.Register.District, d.Lang}
	if c, ok := s.districtCache.Get(key); ok && c.register == d.Register && c.names == d.Names && slices.Equal(c.runs, runs) {
		return c.doc
	}
	fresh := &cachedDistrict{d.Document(runs), d.Register, d.Names, runs}
	s.districtCache.Put(key, fresh)
	return fresh.doc
}
