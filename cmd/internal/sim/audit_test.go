package sim

import (
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/procedures"
)

// honestAudit: whatever honest people do passes the audit, against the seals that the witness has taken.
type honestAudit struct{}

func (*honestAudit) afterStep(*world) {}

func (*honestAudit) atEnd(w *world) {
	if w.takeSeals(w.step()); len(w.cases) == 0 {
		return // an audit of nothing is no success
	}
	attachments, err := newApp(w.database()).Attachments(w.database())
	w.check(err)
	verdict, err := audit.Sealed(w.ctx, w.store, attachments, w.witness, procedures.Calendar)
	w.check(err)
	for _, loss := range verdict.Losses {
		verdict, _ = verdict.Accept(loss.Code)
	}
	if !verdict.OK {
		w.fail("the audit fails at the check "+string(verdict.FirstDiscrepancy.Check)+": %s", verdict.FirstDiscrepancy.English)
	}
	if verdict.MissingAttachments > 0 && w.restored < 0 {
		w.fail("an attachment is missing: %s", verdict.FirstMissingAttachment.English)
	}
}
