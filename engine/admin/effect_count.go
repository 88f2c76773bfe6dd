package admin

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
)

// countOpenCases adds to version.OpenCases the open cases of a lineage that are not on version.To. That includes the
// cases of versions which were replaced long ago, or by a pilot. district is the register before the change.
func (c *call) countOpenCases(ctx context.Context, district *configlog.State, version *VersionChange) error {
	if !c.mayHaveOtherVersions(ctx, district, version) {
		return nil
	}

	open, err := c.Districts.OpenByVersion(ctx, district.District, version.Procedure)
	// The count only informs, so a continued district that is down must not hold up the whole province.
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

// mayHaveOtherVersions reports whether a lineage has ever run another version of a procedure than version.To. Asking
// the registers first saves a query for each ward and procedure when a whole catalogue is imported.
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

// countInPilots completes the counts of a province's file that rolls a version out. A ward that has piloted the version
// does not change, and so has no VersionChange yet, but it may still have cases of earlier versions.
func (b *effectBuilder) countInPilots(ctx context.Context) error {
	// wards has the register of each listed ward, by its index in the effect.
	wards := map[int]*configlog.State{}
	rollouts := map[string][]VersionChange{} // by province
	for i, doc := range b.doc.Districts {
		ward := b.Node.ConfigLogs.Cached(doc.District)
		if ward == nil || doc.IsOnlyNamed || b.authorised[doc.District] || !ward.Timeline.Latest().IsWard() {
			continue
		}
		wards[i] = ward
		for _, version := range doc.Versions {
			rollout := VersionChange{Procedure: version.Procedure, Title: version.Title}
			rollouts[ward.StandardOwner()] = appendNew(rollouts[ward.StandardOwner()], rollout)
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

// noteAbsorbedCases says how many open cases a merger takes over from each district, because other people must finish
// them. It leaves out confidential cases.
func (b *effectBuilder) noteAbsorbedCases(ctx context.Context, effect *districts.Effect) error {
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
