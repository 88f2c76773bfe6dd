package snapshot

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// District returns the facts about a district that responses are built from. A call reads them only once.
func (s *Snapshot) District(ctx context.Context, name string) (*presenter.District, error) {
	if known := s.described[name]; known != nil {
		return known, nil
	}

	district, err := s.describeDistrict(ctx, name)
	if err != nil {
		return nil, err
	}
	s.described[name] = district
	return district, nil
}

// describeDistrict reads the register of a district, those of the districts that it continues, and its display names.
func (s *Snapshot) describeDistrict(ctx context.Context, name string) (*presenter.District, error) {
	reg, err := s.Districts.ConfigLog(ctx, name)
	if err != nil {
		return nil, err
	}
	district := &presenter.District{Lang: s.Lang, ConfigLog: reg}
	district.TitleOf = func(other string) i18n.Text { return s.TitleOf(ctx, other) }
	district.UnitTitleOf = func(other, unit string, at time.Time) i18n.Text {
		return s.unitTitleOf(ctx, other, unit, at)
	}

	for _, log := range district.Organisation().Continues() {
		continued, err := s.Districts.ConfigLog(ctx, log)
		if err != nil {
			return nil, err
		}
		district.Continued = append(district.Continued, continued)
	}

	district.Names, err = s.Districts.DisplayNames(ctx, name)
	if err != nil {
		// The response to a committed command sets NamesAreOptional, because the command must not seem to have failed.
		if !s.NamesAreOptional {
			return nil, err
		}
		district.Names = &presenter.Names{District: i18n.Verbatim(name)}
	}
	return district, nil
}

// TitleOf returns the title of a district that a response only mentions, even if that district is down.
func (s *Snapshot) TitleOf(ctx context.Context, district string) i18n.Text {
	title := s.Districts.LastTitle(district)
	if s.Answers(ctx, district) {
		title = s.Districts.DistrictTitle(ctx, district)
	}
	return cmp.Or(title, i18n.Verbatim(district))
}

// unitTitleOf returns the title of a unit in a district that a response only mentions. It returns the unit's id if that
// district cannot be read, because the response must not fail for the sake of a title.
func (s *Snapshot) unitTitleOf(ctx context.Context, district, unit string, at time.Time) i18n.Text {
	if !s.Answers(ctx, district) {
		return i18n.Verbatim(unit)
	}
	reg, err := s.Districts.ConfigLog(ctx, district)
	if err != nil {
		return i18n.Verbatim(unit)
	}
	if found := reg.Timeline.UnitAt(unit, at); found != nil {
		return found.Title
	}
	return i18n.Verbatim(unit)
}

// DistrictOfCase is District for a case. If the desk of another district took the case in and that district can be
// read, it adds that district, so that the response can name the desk and its officers.
func (s *Snapshot) DistrictOfCase(ctx context.Context, file *casefile.Case) (*presenter.District, error) {
	district, err := s.District(ctx, file.District)
	if err != nil {
		return nil, err
	}
	takenInBy, _ := file.TakenInBy()
	// takenInBy is "" unless another district's desk opened the case. A district that does not answer must not keep the
	// case from being shown.
	if takenInBy == "" || !s.Answers(ctx, takenInBy) {
		return district, nil
	}

	// The result is cached under a key of its own, because the district's other cases must not get this receiver.
	pair := file.District + ":" + takenInBy // no district has such a name
	if known := s.described[pair]; known != nil {
		return known, nil
	}

	// The receiving district may be in another database by now. The case must be readable
	// without it, so these two errors are dropped.
	lineage, _, err := s.Districts.LineageOf(ctx, takenInBy)
	if err != nil {
		return district, nil
	}
	receiver, err := s.District(ctx, lineage)
	if err != nil {
		return district, nil
	}

	s.described[pair] = district.WithReceiver(receiver)
	return s.described[pair], nil
}

// TitledDistricts returns one district for each lineage that answers, sorted by id.
func (s *Snapshot) TitledDistricts(ctx context.Context) ([]districts.TitledDistrict, error) {
	logs, err := s.AnsweringLogs(ctx)
	if err != nil {
		return nil, err
	}
	lineages, err := s.Districts.LineageMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	titled := make([]districts.TitledDistrict, len(lineages))
	titleOf := s.Today.Districts.TitleLookup(ctx, len(lineages))
	for i, meta := range lineages {
		titled[i] = districts.TitledDistrict{Metadata: meta, Title: titleOf(meta.District).In(s.Lang)}
	}
	return titled, nil
}

// TitlesElsewhere returns the titles of other districts and of their units, keyed as a district file names them:
// "district" and "district:unit". It skips empty names, and local units, which have no colon.
func (s *Snapshot) TitlesElsewhere(ctx context.Context, districts, units []string) (map[string]string, error) {
	titles := map[string]string{}
	for _, name := range slices.Concat(districts, units) {
		isLocalUnit := !strings.Contains(name, ":") && !slices.Contains(districts, name)
		if name == "" || titles[name] != "" || isLocalUnit {
			continue
		}

		title, err := s.titleElsewhere(ctx, name)
		if err != nil {
			return nil, err
		}
		titles[name] = title
	}
	return titles, nil
}

// titleElsewhere returns the title for "district" or "district:unit". A district that does not answer gets the title
// that was last read, and its units appear by their ids.
func (s *Snapshot) titleElsewhere(ctx context.Context, name string) (string, error) {
	district, unit, isUnit := strings.Cut(name, ":")
	if !s.Answers(ctx, district) {
		lastTitle := s.Districts.LastTitle(district).In(s.Lang)
		if !isUnit {
			return lastTitle, nil
		}
		return unit + " (" + lastTitle + ")", nil
	}

	names, err := s.Districts.DisplayNames(ctx, district)
	if err != nil {
		return "", err
	}
	districtTitle := names.District.In(s.Lang)
	if !isUnit {
		return districtTitle, nil
	}

	described, err := s.District(ctx, district)
	// A district that does not exist answers too, but has no register to take the unit's title from. A file may bind
	// a unit of a district that has not been loaded yet.
	if errors.Is(err, errs.ErrNotFound) {
		return unit + " (" + districtTitle + ")", nil
	}
	if err != nil {
		return "", err
	}
	return described.UnitTitle(unit) + " (" + districtTitle + ")", nil
}

// History describes the changes of a register. runs are the procedures whose titles it may need.
func (s *Snapshot) History(
	ctx context.Context, district *presenter.District, changes []configlog.Change, runs []*source.Summary,
) (adminview.ConfigLogHistory, error) {
	otherDistricts, otherUnits, err := presenter.Elsewhere(changes)
	if err != nil {
		return adminview.ConfigLogHistory{}, errmap.Unreadable(err)
	}
	titles, err := s.TitlesElsewhere(ctx, otherDistricts, otherUnits)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}

	// A register also names procedures that its district does not run: those that have ended, or are for its wards.
	versions, err := s.Node.Machines.List(ctx)
	if err != nil {
		return adminview.ConfigLogHistory{}, errmap.Wrap(err)
	}
	published := map[string]string{}
	for i := range versions {
		published[versions[i].Name] = versions[i].Title.In(district.Lang)
	}

	doc, err := district.ConfigLogHistory(changes, runs, published, titles)
	return doc, errmap.Unreadable(err)
}

// districtKey identifies the response for a district in one language.
type districtKey struct {
	district string
	lang     i18n.Lang
}

// cachedDistrict is the response for a district, with the data from which it was built.
type cachedDistrict struct {
	doc       view.District
	configLog *configlog.State
	names     *presenter.Names
	runs      []*source.Summary
}

// CachedResponse returns the part of the response for a district that is the same for all callers. Every page needs
// it, and it grows with the procedures, so it is cached for as long as the register, the names and runs are the same.
func (s *Source) CachedResponse(
	ctx context.Context, district *presenter.District, runs []*source.Summary,
) (view.District, error) {
	key := districtKey{district: district.ConfigLog.District, lang: district.Lang}
	if cached, ok := s.districtCache.Get(key); ok {
		hasSameDistrict := cached.configLog == district.ConfigLog && cached.names == district.Names
		if hasSameDistrict && slices.Equal(cached.runs, runs) {
			return cached.doc, nil
		}
	}

	doc := district.Document(runs)
	if err := s.addFormerRoles(ctx, district, &doc); err != nil {
		return view.District{}, err
	}

	// The wards of a province have equal procedures, so they share one list.
	last, isKnown := s.lastProcedures.Get(district.Lang)
	if isKnown && reflect.DeepEqual(last, doc.Procedures) {
		doc.Procedures = last
	}
	s.lastProcedures.Put(district.Lang, doc.Procedures)

	s.districtCache.Put(key, &cachedDistrict{doc: doc, configLog: district.ConfigLog, names: district.Names, runs: runs})
	return doc, nil
}

// addFormerRoles adds the titles of the roles that are still bound, and that only replaced or withdrawn versions need.
// An open case may wait for such a role, so an administrator must be able to give it to somebody.
func (s *Source) addFormerRoles(ctx context.Context, district *presenter.District, doc *view.District) error {
	published, err := s.Node.Machines.AllVersions(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	org := district.Organisation()
	for _, name := range slices.Sorted(maps.Keys(published)) {
		for _, version := range district.ConfigLog.Timeline.Versions(name) {
			isStored := slices.Contains(published[name], version) // a trial's store lacks the former versions
			if !isStored || version == org.Version(name) {
				continue
			}
			former, err := s.Node.Machines.Summary(ctx, name, version)
			if err != nil {
				return errmap.Wrap(err)
			}

			for _, need := range former.RoleNeeds {
				isBound := len(org.BoundUnits(name, need.Role)) > 0
				if isBound && need.Office == "" && doc.Roles[need.Role] == "" {
					doc.Roles[need.Role] = need.Title.In(district.Lang)
				}
			}
		}
	}
	return nil
}
