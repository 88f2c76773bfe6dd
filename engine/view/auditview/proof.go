package auditview

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ProofFormat identifies the version of the proof file format. It is the value of the Format field in every
// [CaseProof].
const ProofFormat = "motcua-proof-2"

// CaseProof is a file which proves that one case's journal is covered by a checkpoint (a signed Merkle tree hash of the
// district's logs), without revealing the journals of other cases. Anybody, such as a court, can verify its JSON form
// without the database. The format is specified in cmd/motcua/docs/reference/proofs.md.
type CaseProof struct {
	Format     string       `json:"format"`
	Number     string       `json:"number"`
	Checkpoint string       `json:"seal"`
	Entries    []ProvedLeaf `json:"entries"` // the case's journal
	// Definition is the canonical encoding of the case's procedure, in the version with which the case was opened.
	Definition string   `json:"definition"`
	Migrations []string `json:"migrations,omitempty"` // the versions that the case migrated to, in order
	// Texts holds the wording (titles and other display texts) of Definition, and then that of each version in
	// Migrations. It is omitted if any of the wordings is no longer stored.
	Texts []string `json:"texts,omitempty"`
	// Units proves the titles of the units that have had the case. It holds their records from the district's
	// configuration log.
	Units     []ProvedLeaf  `json:"units,omitempty"`
	Calendars []ProvedLeaf  `json:"calendars"` // the records of the calendars that the entries refer to
	Values    []ProvedValue `json:"values"`
}

// ProvedLeaf is a journal entry, or a record of a district's configuration log, in the proof of a case. Bytes is the
// exact encoding that was hashed. Proof is the Merkle inclusion proof that links it to the signed root hash of its log.
type ProvedLeaf struct {
	Position int64    `json:"position"` // its position in its log, from 1
	Bytes    []byte   `json:"bytes"`
	Proof    []string `json:"proof"`
}

// ProvedValue is a piece of personal data, such as a name, that the proof of a case discloses. The case's journal holds
// only a salted hash of the data. Seq is the number of the journal entry that holds the hash, and Name is the name of
// the field. A verifier can recompute the hash from Salt and Value.
type ProvedValue struct {
	Seq   int64  `json:"seq"`
	Name  string `json:"name"`
	Salt  []byte `json:"salt"`
	Value string `json:"value"`
}

// ProofCheck is the result of verifying a CaseProof. A CaseProof shows that a case's journal is covered by a
// checkpoint, which is a signed Merkle tree hash of the district's logs. If verification fails, only Message is set.
type ProofCheck struct {
	OK        bool      `json:"ok"`
	Message   i18n.Text `json:"message,omitzero"` // why verification failed
	District  string    `json:"district"`
	Number    string    `json:"number"`
	Procedure string    `json:"procedure"`
	Version   int       `json:"version"`
	Size      int64     `json:"size"` // the number of log entries that the checkpoint covers
	Root      string    `json:"root"` // the root hash of those entries
	Key       string    `json:"key"`  // the public key that signed the checkpoint
	// Received is when the auditor first received the checkpoint. It is null if the proof was not compared with the
	// auditor's saved checkpoints.
	Received *time.Time      `json:"received"`
	Entries  []VerifiedEntry `json:"entries"`
	// AfterRestore warns that the database was restored from a backup, and that the auditor has an older checkpoint for
	// the same part of the log. The restore may have replaced the entries that the older checkpoint covered.
	AfterRestore bool `json:"after_restore"`

	// Zone is the time zone in which the text report shows times.
	Zone calendar.Zone `json:"-"`
	// Case shows the case as it was after the last entry in the proof, in each language.
	Case map[i18n.Lang]ProvedCase `json:"-"`
}

// ProvedCase is a case that was reconstructed for display from a verified [CaseProof], without a database. The embedded
// CaseDetail is only partly filled in. It has the title, the state, the history, the assignee, and the current step's
// task and due date. Officers are shown by ID rather than by name.
type ProvedCase struct {
	view.CaseDetail
	// Basis lists the legal provisions on which the procedure is based.
	Basis []string
	// Limits describes each of the case's timers. For a timer that was restarted, it describes the latest run.
	Limits []ProvedLimit
	// Titles maps the name of each personal value that the proof discloses to its display title.
	Titles map[string]string
	// HasTexts reports whether the proof includes the procedure's display texts. If it does not, internal names are
	// shown instead of titles.
	HasTexts bool
}

// ProvedLimit describes one timer of a case that was reconstructed from a verified [CaseProof].
type ProvedLimit struct {
	view.Timer
	// Length is the time limit in words, such as "5 working days", including extensions. It is empty if the limit is a
	// fixed date or is not a number of units.
	Length string
	// Started is when the timer last started.
	Started time.Time
	// Basis lists the legal provisions that set the limit.
	Basis []string
}

// VerifiedEntry is a journal entry decoded from a proof that has been verified. Officers and units are given by ID.
type VerifiedEntry struct {
	Seq     int64             `json:"seq"`
	At      time.Time         `json:"at"`
	Kind    journal.Kind      `json:"kind"`
	Event   string            `json:"event,omitempty"`
	Actor   string            `json:"actor,omitempty"`
	Channel journal.Channel   `json:"channel,omitempty"`
	Service string            `json:"service,omitempty"`
	State   string            `json:"state"`          // the state of the case after the entry
	Unit    string            `json:"unit,omitempty"` // the unit that has the case after the entry
	Due     *time.Time        `json:"due"`            // when the current step is due, after the entry
	Values  map[string]string `json:"values,omitempty"`
}
