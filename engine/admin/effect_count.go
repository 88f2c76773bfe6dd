package admin

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// countOpenCases counts the open cases that will stay on another version when a district switches a procedure to
// version.To. It adds the count to version.OpenCases. Pass the district's configuration from before the change.
//
// The count includes the districts that were merged into this one, but omits confidential cases.
func (c *call) countOpenCases(ctx context.Context, district *configlog.State, version *VersionChange) error {
	if !c.mayHaveOtherVersions(ctx, district, version) {
		return nil
	}

	open, err := c.Districts.OpenByVersion(ctx, district.District, version.Procedure)
	// The count is only informative, so do not refuse the change just because some cases cannot be read at the moment.
	if err != nil && !errors.Is(err, errs.ErrUnavailable) {
		return err
	}
	for number, count := range open {
		if number != version.To {
			version.OpenCases += count
		}
	}
	return nil
}

// mayHaveOtherVersions reports whether a district could have open cases of a procedure on a version other than
// version.To. That is possible only if the district, or a district that was merged into it, has ever run another
// version.
//
// If the result is false, the caller need not count the cases. This saves a query for each district and procedure when
// many procedures are put in force at once.
func (c *call) mayHaveOtherVersions(ctx context.Context, district *configlog.State, version *VersionChange) bool {
	if district.Position == 0 { // the change creates the district
		return false
	}
	isOther := func(number int) bool { return number != 0 && number != version.To }
	hasRunOther := func(log *configlog.State) bool {
		return slices.ContainsFunc(log.Timeline.Versions(version.Procedure), isOther)
	}

	return hasRunOther(district) || slices.ContainsFunc(district.Timeline.Latest().Continues(), func(id string) bool {
		continued, err := c.Node.ConfigLogs.Get(ctx, id)
		return err == nil && hasRunOther(continued) // the cases of an unreadable district cannot be counted anyway
	})
}

// countInPilots adds missing counts of open cases to the response, after a province has rolled out a procedure version
// to all its wards.
//
// Some wards may already have run that version as a pilot. Their version does not change, so the response has no
// [VersionChange] for them. If such a ward still has open cases on other versions, countInPilots adds a VersionChange
// to report those cases.
func (b *effectBuilder) countInPilots(ctx context.Context) error {
	// wards holds the configuration of each listed ward, by its index in b.doc.Districts.
	wards := map[int]*configlog.State{}
	rollouts := map[string][]VersionChange{} // the procedures whose version changes, by province
	for i, doc := range b.doc.Districts {
		ward := b.Node.ConfigLogs.Cached(doc.District)
		if ward == nil || doc.IsOnlyNamed || b.authorised[doc.District] || !ward.Timeline.Latest().IsWard() {
			continue
		}
		wards[i] = ward
		for _, version := range doc.Versions {
			rollout := VersionChange{Procedure: version.Procedure, Title: version.Title}
			rollouts[ward.StandardOwner()] = districtconfig.AppendNew(rollouts[ward.StandardOwner()], rollout)
		}
	}

	for i, ward := range wards {
		doc := &b.doc.Districts[i]
		for _, unchanged := range rollouts[ward.StandardOwner()] {
			isCounted := func(version VersionChange) bool { return version.Procedure == unchanged.Procedure }
			if slices.ContainsFunc(doc.Versions, isCounted) {
				continue
			}

			unchanged.From = ward.Timeline.Latest().Version(unchanged.Procedure)
			unchanged.To = unchanged.From
			if err := b.countOpenCases(ctx, ward, &unchanged); err != nil {
				return err
			}
			if unchanged.OpenCases > 0 {
				doc.Versions = append(doc.Versions, unchanged)
			}
		}
	}
	return nil
}

// noteAbsorbedCases adds notes to the response when a change merges districts. Each note says how many open cases the
// new district takes over from one former district, because other officers will have to finish those cases.
// Confidential cases are not counted.
func (b *effectBuilder) noteAbsorbedCases(ctx context.Context, effect *districtconfig.Effect) error {
	for _, absorbed := range effect.Absorbed() {
		byVersion, err := b.Districts.OpenByVersion(ctx, absorbed.District, "")
		if err != nil {
			return err
		}

		total := 0
		for _, count := range byVersion {
			total += count
		}
		if total > 0 {
			b.note("open cases that %v takes over from %v: %d",
				effect.Names.District, b.Districts.DistrictTitle(ctx, absorbed.District), total)
		}
	}
	return nil
}
