package render

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
)

// Checkpoints holds the current checkpoints of several districts. A checkpoint is a signed hash of a district's logs,
// which an auditor saves in order to detect later tampering.
type Checkpoints struct {
	Checkpoints []audit.Checkpoint `json:"checkpoints"`
}

// Witnessed is the result of one polling round of a witness. A witness is an auditor's process that regularly fetches
// and saves each district's checkpoint.
type Witnessed struct {
	// whether every checkpoint was obtained, and none contradicts an earlier one
	OK          bool                   `json:"ok"`
	Checkpoints []checkpoint.Witnessed `json:"checkpoints"`
}

// checkpointedLogsText lists the ids of the districts for which a checkpoint can be requested, one per line.
func checkpointedLogsText(l audit.CheckpointedLogs, _ i18n.Lang) string {
	return joinMapped(l.Districts, "", func(id string) string { return id + "\n" })
}

// checkpointText returns the signed text of a checkpoint unchanged, so that the output can be saved and verified later.
func checkpointText(s audit.Checkpoint, _ i18n.Lang) string { return s.Signed }

// checkpointsText returns the signed texts of several checkpoints, separated by empty lines.
func checkpointsText(s Checkpoints, lang i18n.Lang) string {
	return joinMapped(s.Checkpoints, "\n", func(s audit.Checkpoint) string { return checkpointText(s, lang) })
}

// witnessedText formats one polling round of a witness. A witness is an auditor's process that regularly saves each
// district's checkpoint, in order to detect rewritten history.
//
// Each district gets a line that says whether its new checkpoint is consistent with the previous one. Times are in this
// machine's time zone, because a witness does not know the districts' zones.
func witnessedText(w Witnessed, lang i18n.Lang) string {
	p := NewPrinter(lang)
	format := func(t time.Time) string { return t.Local().Format("02/01/2006 15:04 MST") }
	for _, s := range w.Checkpoints {
		entries := p.Tr("short::%d {entry|entries}", int(s.Entries))
		earlier := format(deref(s.Earlier))
		p.Line("%s  %s: %s", format(s.Received), s.District, strings.NewReplacer(
			"{entries}", entries, "{earlier}", earlier, "{why}", s.Message.In(lang),
		).Replace(witnessTexts[s.Status].In(lang)))
	}
	return p.String()
}

var witnessTexts = map[checkpoint.Status]i18n.Text{
	checkpoint.StatusFirst:       i18n.T("{entries}, the first checkpoint"),
	checkpoint.StatusProved:      i18n.T("{entries}, extends the checkpoint of {earlier}"),
	checkpoint.StatusUnproved:    i18n.T("{entries}; no consistency proof was included, so only an audit can tell whether this extends the checkpoint of {earlier}"),
	checkpoint.StatusContradicts: i18n.T("CONTRADICTS the checkpoint of {earlier}: {why}. Both checkpoints are kept. If this is the right folder for this database, ask the operator for an explanation and a copy to audit."),
	checkpoint.StatusMissing:     i18n.T("NO CHECKPOINT: {why}"),
}
