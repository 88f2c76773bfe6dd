package command

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// readDistricts looks up the districts that a command's input names, because the decider may not read other districts
// itself. It records any invalid names in s.districtFieldErrors.
//
// A case can concern a place in another district, and its time limit can depend on that district's classes, such as
// "remote". readDistricts stores those classes in s.classes.
func (s *submission) readDistricts(
	ctx context.Context, x executor, machine *procedure.Machine, file *casefile.Case,
) (err error) {
	if s.cmd.Event == journal.EventTransfer {
		return s.checkDestination(ctx, x, file)
	}

	s.classes = nil // an earlier attempt to commit may have set them
	s.districtFieldErrors, err = x.Districts.DistrictDiagnostics(ctx, s.key.District, machine, s.input)
	if err != nil {
		return err
	}
	if len(s.districtFieldErrors) > 0 { // the decider will refuse the command, so the classes are not needed
		return nil
	}

	place := casefile.ForeignPlace(machine, file, s.cmd.Event, strings.TrimSpace(s.input.Text(procedure.Place)))
	if place == "" {
		return nil
	}
	s.classes, err = directory.ConfigLogReader(x.Node.ConfigLogs.Refresh).ClassesOf(ctx, place, s.now)
	return errmap.Wrap(err)
}
