package command

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/store"
)

// checkDestination validates the destination of a command that transfers a case to another district. If that district
// cannot take the case, it records the reason in s.districtFieldErrors, so that the decider refuses the command. The
// returned error reports only a failed lookup.
func (s *submission) checkDestination(ctx context.Context, x executor, file *casefile.Case) error {
	receiver := strings.TrimSpace(s.input.Text(journal.DistrictName))
	if receiver == "" {
		return nil
	}

	fieldErr, err := x.Districts.TransferObstacle(ctx, file, receiver)
	s.districtFieldErrors = map[string]i18n.Text{journal.DistrictName: fieldErr}
	return err
}

// deliverTransfer opens the new case in the receiving district right after a transfer is committed, so that the officer
// can tell the applicant the new case number. A failure is only logged, because the background scheduler retries the
// delivery.
func (x executor) deliverTransfer(ctx context.Context, key store.Key, transfer *journal.Entry) {
	if err := x.Node.Relay.DeliverTransfer(ctx, &scheduler.Message{From: key, Entry: *transfer}); err != nil {
		x.Config.Log.WarnContext(ctx, "a transferred case has not arrived yet",
			"district", key.District, "case", key.Case.String(), "error", err)
	}
}
