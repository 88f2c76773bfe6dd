package command

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// readReceiver is readDistricts for a transfer.
func (s *submission) readReceiver(ctx context.Context, x executor, file *casefile.Case) error {
	receiver := strings.TrimSpace(s.input.Text(journal.DistrictName))
	if receiver == "" {
		return nil
	}

	fieldErr, err := x.Districts.TransferObstacle(ctx, file, receiver)
	s.districtFieldErrors = map[string]i18n.Text{journal.DistrictName: fieldErr}
	return err
}

// deliverTransfer opens the successor at once, so that the officer can tell the applicant its number. After a failure
// the scheduler does that.
func (x executor) deliverTransfer(ctx context.Context, key store.Key, transfer *journal.Entry) {
	if err := x.Node.Relay.DeliverTransfer(ctx, &scheduler.Message{From: key, Entry: *transfer}); err != nil {
		x.Config.Log.WarnContext(ctx, "a transferred case has not arrived yet",
			"district", key.District, "case", key.Case.String(), "error", err)
	}
}
