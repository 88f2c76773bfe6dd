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

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// District returns the configuration and display names of a district, which are needed to build responses. The result
// is cached for the rest of the API call.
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

// describeDistrict reads what responses need to know about a district: its configuration log, its display names, and
// the configuration logs of the districts merged into it. [Snapshot.District] caches the result.
func (s *Snapshot) describeDistrict(ctx context.Context, name string) (*presenter.District, error) {
	configLog, err := s.Districts.ConfigLog(ctx, name)
	if err != nil {
		return nil, err
	}
	district := &presenter.District{Lang: s.Lang, ConfigLog: configLog}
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
		// If a command has already been committed, an error here would make it seem to have failed. The caller then
		// sets NamesAreOptional.
		if !s.NamesAreOptional {
			return nil, err
		}
		district.Names = &presenter.Names{District: i18n.Verbatim(name)}
	}
	return district, nil
}

// TitleOf returns a district's title for display, and never fails. If the district is unreachable, it returns the last
// known title. If no title is known, it returns the district's id.
func (s *Snapshot) TitleOf(ctx context.Context, district string) i18n.Text {
	title := s.Districts.LastTitle(district)
	if s.Answers(ctx, district) {
		title = s.Districts.DistrictTitle(ctx, district)
	}
	return cmp.Or(title, i18n.Verbatim(district))
}

// unitTitleOf returns the title that a unit of another district had at the given time. If the district cannot be read
// or has no such unit, it returns the unit's id, so that a response does not fail just for a title.
func (s *Snapshot) unitTitleOf(ctx context.Context, district, unit string, at time.Time) i18n.Text {
	if !s.Answers(ctx, district) {
		return i18n.Verbatim(unit)
	}
	configLog, err := s.Districts.ConfigLog(ctx, district)
	if err != nil {
		return i18n.Verbatim(unit)
	}
	if found := configLog.Timeline.UnitAt(unit, at); found != nil {
		return found.Title
	}
	return i18n.Verbatim(unit)
}

// DistrictOfCase returns the configuration and display names that are needed to show a case. Normally this is
// [Snapshot.District] for the case's district.
//
// The front desk of another district may have accepted the application. The result then includes that district too, if
// it can be read, so that the response can name the desk and its officers.
func (s *Snapshot) DistrictOfCase(ctx context.Context, file *casefile.Case) (*presenter.District, error) {
	district, err := s.District(ctx, file.District)
	if err != nil {
		return nil, err
	}
	takenInBy, _ := file.TakenInBy()
	// takenInBy is "" unless another district's desk opened the case. If that district is unreachable, show the case
	// without it.
	if takenInBy == "" || !s.Answers(ctx, takenInBy) {
		return district, nil
	}

	// Cache the result under its own key, because the district's other cases were not received by this desk.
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

// TitledDistricts returns the reachable districts with their titles, sorted by id. It omits districts that have been
// merged into another.
func (s *Snapshot) TitledDistricts(ctx context.Context) ([]districtconfig.TitledDistrict, error) {
	logs, err := s.AnsweringLogs(ctx)
	if err != nil {
		return nil, err
	}
	lineages, err := s.Districts.LineageMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	titled := make([]districtconfig.TitledDistrict, len(lineages))
	titleOf := s.Today.Districts.TitleLookup(ctx, len(lineages))
	for i, meta := range lineages {
		titled[i] = districtconfig.TitledDistrict{Metadata: meta, Title: titleOf(meta.District).In(s.Lang)}
	}
	return titled, nil
}

// TitlesElsewhere returns display titles for the given districts and units. It is needed when a district's
// configuration refers to other districts, or to their units.
//
// A unit of another district is written "district:unit", and the result is keyed by the names as given. Empty names are
// skipped. So are units without a prefix, because they belong to the district itself.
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

// titleElsewhere returns the display title for a name of the form "district" or "district:unit". A unit's title has the
// form "Unit (District)". If the district is unreachable, its last known title is used, and a unit is shown by its id.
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
	// A district file may refer to a unit of a district that has not been created yet. Such a district counts as
	// reachable, but has no configuration log to supply the unit's title.
	if errors.Is(err, errs.ErrNotFound) {
		return unit + " (" + districtTitle + ")", nil
	}
	if err != nil {
		return "", err
	}
	return described.UnitTitle(unit) + " (" + districtTitle + ")", nil
}

// History describes changes to a district's configuration for display, with titles in place of ids. The district's
// procedures supply some of the titles.
func (s *Snapshot) History(
	ctx context.Context, district *presenter.District, changes []configlog.Change, procedures []*source.Summary,
) (adminview.ConfigLogHistory, error) {
	otherDistricts, otherUnits, err := presenter.Elsewhere(changes)
	if err != nil {
		return adminview.ConfigLogHistory{}, errmap.Unreadable(err)
	}
	titles, err := s.TitlesElsewhere(ctx, otherDistricts, otherUnits)
	if err != nil {
		return adminview.ConfigLogHistory{}, err
	}

	// A configuration log also names procedures that the district does not run: those that it has stopped running, and
	// those that a province adopts for its wards.
	versions, err := s.Node.Machines.List(ctx)
	if err != nil {
		return adminview.ConfigLogHistory{}, errmap.Wrap(err)
	}
	published := map[string]string{}
	for i := range versions {
		published[versions[i].Name] = versions[i].Title.In(district.Lang)
	}

	doc, err := district.ConfigLogHistory(changes, procedures, published, titles)
	return doc, errmap.Unreadable(err)
}

// districtKey is the key under which a district's description is cached.
type districtKey struct {
	district string
	lang     i18n.Lang
}

// cachedDistrict is a cached description of a district. The fields after doc are the inputs from which doc was built,
// which show whether it is still valid.
type cachedDistrict struct {
	doc       view.District
	configLog *configlog.State
	names     *presenter.Names
	runs      []*source.Summary
}

// CachedResponse returns the part of a district's description that is the same for all callers. procedures are those
// that the district runs.
//
// Every web page needs this description, and it grows with the number of procedures. It is therefore cached until the
// district's configuration log, display names or procedures change.
func (s *Source) CachedResponse(
	ctx context.Context, district *presenter.District, procedures []*source.Summary,
) (view.District, error) {
	key := districtKey{district: district.ConfigLog.District, lang: district.Lang}
	if cached, ok := s.districtCache.Get(key); ok {
		hasSameDistrict := cached.configLog == district.ConfigLog && cached.names == district.Names
		if hasSameDistrict && slices.Equal(cached.runs, procedures) {
			return cached.doc, nil
		}
	}

	doc := district.Document(procedures)
	if err := s.addFormerRoles(ctx, district, &doc); err != nil {
		return view.District{}, err
	}

	// The districts of a province usually run the same procedures, so let them share one list in memory.
	last, isKnown := s.lastProcedures.Get(district.Lang)
	if isKnown && reflect.DeepEqual(last, doc.Procedures) {
		doc.Procedures = last
	}
	s.lastProcedures.Put(district.Lang, doc.Procedures)

	s.districtCache.Put(key, &cachedDistrict{
		doc: doc, configLog: district.ConfigLog, names: district.Names, runs: procedures,
	})
	return doc, nil
}

// addFormerRoles adds to doc.Roles the titles of roles from procedure versions that the district no longer runs. An
// open case on an old version may still need such a role, so an administrator must be able to give it to somebody.
//
// A role is added only if it is still assigned to a unit. Roles that another office must fill (need.Office) are
// skipped.
func (s *Source) addFormerRoles(ctx context.Context, district *presenter.District, doc *view.District) error {
	published, err := s.Node.Machines.AllVersions(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	org := district.Organisation()
	for _, name := range slices.Sorted(maps.Keys(published)) {
		for _, version := range district.ConfigLog.Timeline.Versions(name) {
			// Skip a version that the store lacks. That happens in the temporary store that is used to try out a
			// procedure.
			isStored := slices.Contains(published[name], version)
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
