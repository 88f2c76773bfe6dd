package auditview

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// ProofFormat is the Format of every CaseProof.
const ProofFormat = "motcua-proof-2"

// CaseProof shows that a seal covers one case. Its JSON is checked with no database; see
// cmd/motcua/docs/reference/proofs.md.
type CaseProof struct {
	Format     string       `json:"format"`
	Number     string       `json:"number"`
	Checkpoint string       `json:"seal"`
	Entries    []ProvedLeaf `json:"entries"`              // the case's journal
	Definition string       `json:"definition"`           // the canonical form of the version that it was opened under
	Migrations []string     `json:"migrations,omitempty"` // those of the versions that it migrated to, in order
	// Texts are those of Definition and then of Migrations. They are omitted if one is no longer stored.
	Texts []string `json:"texts,omitempty"`
	// Units are the register's records of the units that held the case, for their titles.
	Units     []ProvedLeaf  `json:"units,omitempty"`
	Calendars []ProvedLeaf  `json:"calendars"` // the register's records of the calendars that the entries name
	Values    []ProvedValue `json:"values"`
}

// ProvedLeaf is an entry or a register record as it was hashed, with its inclusion proof.
type ProvedLeaf struct {
	Position int64    `json:"position"` // in the log or the register, from 1
	Bytes    []byte   `json:"bytes"`
	Proof    []string `json:"proof"`
}

// ProvedValue is a personal value, with the salt of the commitment that entry Seq has for it.
type ProvedValue struct {
	Seq   int64  `json:"seq"`
	Name  string `json:"name"`
	Salt  []byte `json:"salt"`
	Value string `json:"value"`
}

// ProofCheck is the result of checking a CaseProof. If it fails, only Message is set.
type ProofCheck struct {
	OK        bool            `json:"ok"`
	Message   i18n.Text       `json:"message,omitzero"` // why the proof fails
	District  string          `json:"district"`
	Number    string          `json:"number"`
	Procedure string          `json:"procedure"`
	Version   int             `json:"version"`
	Size      int64           `json:"size"`     // of the log under the seal
	Root      string          `json:"root"`     // likewise
	Key       string          `json:"key"`      // that signed the seal
	Received  *time.Time      `json:"received"` // when a witness first received that seal; null if none was asked
	Entries   []VerifiedEntry `json:"entries"`
	// AfterRestore reports that the witness has an earlier seal over the same positions, from before
	// a restore. The entries may then differ from those that it covered.
	AfterRestore bool `json:"after_restore"`

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
	// Case is the case as of its last proved entry, in each language.
	Case map[i18n.Lang]ProvedCase `json:"-"`
}

// ProvedCase is what a proof shows of its case. Its CaseDetail has only the title, the state, the journal, and
// the holder with the duty and the due date of the step. Officers are known by their ids.
type ProvedCase struct {
	view.CaseDetail
	// Basis lists the legal provisions of the procedure.
	Basis []string
	// Limits has the latest run of each timer.
	Limits []ProvedLimit
	// Titles are those of the disclosed values, by name.
	Titles map[string]string
	// HasTexts reports whether the proof has the procedure's texts. If not, names stand in for titles.
	HasTexts bool
}

// ProvedLimit is a timer of a proved case.
type ProvedLimit struct {
	view.Timer
	// Length is the time allowed in words, extensions included. It is empty if the limit is a date or has no number.
	Length string
	// Started is when the run started.
	Started time.Time
	// Basis lists the legal provisions that set the limit.
	Basis []string
}

// VerifiedEntry is what an entry of a proof says. Officers and units are ids.
type VerifiedEntry struct {
	Seq     int64             `json:"seq"`
	At      time.Time         `json:"at"`
	Kind    journal.Kind      `json:"kind"`
	Event   string            `json:"event,omitempty"`
	Actor   string            `json:"actor,omitempty"`
	Channel journal.Channel   `json:"channel,omitempty"`
	Service string            `json:"service,omitempty"`
	State   string            `json:"state"`          // after the entry, like Unit and Due
	Unit    string            `json:"unit,omitempty"` // that holds the case
	Due     *time.Time        `json:"due"`            // of the step
	Values  map[string]string `json:"values,omitempty"`
}
