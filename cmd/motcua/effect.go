package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
)

// printEffect prints what a configuration change does to each district, preceded by any warnings.
//
// The change may take a procedure back to an earlier version, while open cases still follow the newer version.
// printEffect then also suggests the command that migrates those cases.
func (s *session) printEffect(effect admin.Effect) error {
	for _, district := range effect.Districts {
		for i, warning := range district.Warnings {
			district.Warnings[i] = s.app.WithDB(warning)
		}
	}

	// Do not repeat an effect that the user has just confirmed, unless some district could not follow it.
	isBehind := func(d admin.DistrictEffect) bool { return d.Status == admin.EffectBehind }
	if s.isConfirmed && !slices.ContainsFunc(effect.Districts, isBehind) {
		fmt.Fprintln(s.app.Out, s.app.Tr("The change was recorded."))
	} else {
		s.warn(effect.Warnings)
		if err := s.app.Print(effect); err != nil {
			return err
		}
	}

	// Going back to an earlier version usually means that the newer version is faulty, so suggest migrating its open
	// cases. Skip the districts in which the change is only scheduled.
	isScheduled := func(d admin.DistrictEffect) bool { return d.On != nil }
	effect.Districts = slices.DeleteFunc(slices.Clone(effect.Districts), isScheduled)
	for _, v := range render.EffectVersions(effect) {
		if goesBack := v.To != 0 && v.To < v.From; goesBack && v.OpenCases > 0 {
			command := fmt.Sprintf("motcua case migrate %s --from %d --to %d", v.Procedure, v.From, v.To)
			s.advise("After this change, see which open cases can be migrated from the faulty version: %s", command)
		}
	}
	s.adviseOnPassedDates(effect.Forecasts)
	return nil
}

// adviseOnPassedDates suggests the commands that migrate the cases which were received after the legal date of a
// version, but before its adoption. It skips a version that starts later, because no case can migrate to it yet.
func (s *session) adviseOnPassedDates(forecasts []admin.Forecast) {
	var commands []string
	for _, forecast := range forecasts {
		now := forecast.Periods[0]
		for _, from := range slices.Sorted(maps.Keys(now.ReceivedSince)) {
			command := fmt.Sprintf("motcua case migrate %s --from %d --to %d --received-from %s",
				forecast.Procedure, from, now.Terms.Version, now.PassedLegalDate)
			if !slices.Contains(commands, command) {
				commands = append(commands, command)
				s.advise("Once the version is adopted, preview the migration of the cases received since its legal date: %s", command)
			}
		}
	}
}
