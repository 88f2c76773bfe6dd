package main

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
)

// changeProgress starts the bar for the rehearsal of a change, or for the change itself.
func (s *session) changeProgress(isDryRun bool) cli.Progress {
	if isDryRun {
		return s.app.Progress(1, s.app.Tr("Checking the change"))
	}
	return s.app.Progress(1, s.app.Tr("Checking and recording the change"))
}

// printEffect prints what a change does.
func (s *session) printEffect(effect admin.Effect) error {
	s.warn(effect.Warnings)
	if err := s.app.Print(effect); err != nil {
		return err
	}

	// A district that goes back to an earlier version has probably found a fault, and its open cases stay on the faulty
	// one.
	isScheduled := func(d admin.DistrictEffect) bool { return d.On != nil }
	effect.Districts = slices.DeleteFunc(slices.Clone(effect.Districts), isScheduled)
	for _, v := range render.EffectVersions(effect) {
		if goesBack := v.To != 0 && v.To < v.From; goesBack && v.OpenCases > 0 {
			command := fmt.Sprintf("motcua case migrate %s --from %d --to %d", v.Procedure, v.From, v.To)
			s.advise("To see which open cases can be migrated from the faulty version: %s", command)
		}
	}
	return nil
}
