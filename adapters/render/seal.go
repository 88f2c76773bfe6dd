package render

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/audit/seal"
	"github.com/motcua/motcua/engine/i18n"
)

// Seals are the seals of several districts.
type Seals struct {
	Seals []audit.Seal `json:"seals"`
}

// Witnessed is one round of a witness.
type Witnessed struct {
	OK    bool             `json:"ok"` // every seal was taken, and none contradicts an earlier one
	Seals []seal.Witnessed `json:"seals"`
}

// sealedLogsText returns one id on each line.
func sealedLogsText(l audit.SealedLogs, _ i18n.Lang) string {
	return joinMapped(l.Districts, "", func(id string) string { return id + "\n" })
}

// sealText returns the seal as it is handed over.
func sealText(s audit.Seal, _ i18n.Lang) string { return s.Signed }

// sealsText returns the seals with an empty line between them.
func sealsText(s Seals, lang i18n.Lang) string {
	return joinMapped(s.Seals, "\n", func(s audit.Seal) string { return sealText(s, lang) })
}

// witnessedText returns one line for each district. A witness has no calendars, so times are in the
// machine's time zone.
func witnessedText(w Witnessed, lang i18n.Lang) string {
	p := NewPrinter(lang)
	format := func(t time.Time) string { return t.Local().Format("02/01/2006 15:04 MST") }
	for _, s := range w.Seals {
		entries := p.Say("short::%d {entry|entries}", int(s.Entries))
		earlier := format(deref(s.Earlier))
		p.Line("%s  %s: %s", format(s.Received), s.District, strings.NewReplacer(
			"{entries}", entries, "{earlier}", earlier, "{why}", s.Message.In(lang),
		).Replace(witnessTexts[s.Status].In(lang)))
	}
	return p.String()
}

var witnessTexts = map[seal.Status]i18n.Text{
	seal.StatusFirst:       i18n.T("{entries}, the first seal"),
	seal.StatusProved:      i18n.T("{entries}, extends the seal of {earlier}"),
	seal.StatusUnproved:    i18n.T("{entries}; it came without a proof, so only an audit can tell whether it extends the seal of {earlier}"),
	seal.StatusContradicts: i18n.T("CONTRADICTS the seal of {earlier}: {why}. Both are kept."),
	seal.StatusMissing:     i18n.T("NO SEAL: {why}"),
}
