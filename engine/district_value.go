package engine

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/procedure"
)

// readDistricts adds to the request what other registers say of the districts in its values: whether they are of the
// case's province, and the classes of its place. The decision is pure (law 1), so it cannot read them itself.
func (r *request) readDistricts(
	ctx context.Context, x executor, machine *procedure.Machine, file *casefile.Case,
) (err error) {
	r.classes = nil // an earlier attempt to commit may have set them
	r.districtFaults, err = x.Districts.DistrictFaults(ctx, r.key.District, machine, r.input)
	if err != nil {
		return err
	}
	if len(r.districtFaults) > 0 { // the decision refuses the command, so it needs no classes
		return nil
	}

	place := casefile.ForeignPlace(machine, file, r.cmd.Event, strings.TrimSpace(r.input.Text(procedure.Place)))
	if place == "" {
		return nil
	}
	r.classes, err = directory.RegisterReader(x.Node.Registers.Refresh).ClassesOf(ctx, place, r.now)
	return errmap.Wrap(err)
}
