package render

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
)

// Checkpoints are the seals of several districts.
type Checkpoints struct {
	Checkpoints []audit.Checkpoint `json:"checkpoints"`
}

// Witnessed is one round of a witness.
type Witnessed struct {
	OK          bool                   `json:"ok"` // every seal was taken, and none contradicts an earlier one
	Checkpoints []checkpoint.Witnessed `json:"checkpoints"`
}

// checkpointedLogsText returns one id on each line.
func checkpointedLogsText(l audit.CheckpointedLogs, _ i18n.Lang) string {
	return joinMapped(l.Districts, "", func(id string) string { return id + "\n" })
}

// checkpointText returns the seal as it is handed over.
func checkpointText(s audit.Checkpoint, _ i18n.Lang) string { return s.Signed }

// checkpointsText returns the seals with an empty line between them.
func checkpointsText(s Checkpoints, lang i18n.Lang) string {
	return joinMapped(s.Checkpoints, "\n", func(s audit.Checkpoint) string { return checkpointText(s, lang) })
}

// witnessedText returns one line for each district. A witness has no calendars, so times are in the
// machine's time zone.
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
	checkpoint.StatusContradicts: i18n.T("CONTRADICTS the checkpoint of {earlier}: {why}. Both checkpoints are kept."),
	checkpoint.StatusMissing:     i18n.T("NO CHECKPOINT: {why}"),
}
