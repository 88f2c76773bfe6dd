package replay_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/view/auditview"
)

// signProof replaces the checkpoint of p with one that covers whatever p now holds, as a dishonest operator could.
func signProof(t *testing.T, p *auditview.CaseProof) {
	cover := func(hash func([32]byte) tlog.Hash, lists ...[]auditview.ProvedLeaf) tlog.Tree {
		var tree merkle.Tree
		for _, leaf := range slices.Concat(lists...) {
			tree.Append(hash(canonical.Hash(leaf.Bytes)))
		}

		var position int64
		for _, list := range lists {
			for i := range list {
				proof, err := tlog.ProveRecord(tree.Size(), position, &tree)
				must(t, err)
				position++
				list[i].Position, list[i].Proof = position, checkpoint.Encode(proof)
			}
		}
		return tlog.Tree{N: tree.Size(), Hash: tree.Root(tree.Size())}
	}

	entryLeaf := func(hash [32]byte) tlog.Hash { return merkle.EntryLeaf(hash, p.Number) }
	body := checkpoint.Body{
		District: "ward", Log: cover(entryLeaf, p.Entries), ConfigLog: cover(merkle.RecordLeaf, p.Calendars, p.Units),
	}
	signed, err := body.Sign(secret)
	must(t, err)
	p.Checkpoint = signed.Text
}

func TestVerifyRejectsNonsenseThatTheOperatorHasSigned(t *testing.T) {
	_, honest := proved(t)
	// upTo alters entry seq, and drops the entries after it.
	upTo := func(seq int, alter func(*journal.Entry)) func(*auditview.CaseProof) {
		return func(p *auditview.CaseProof) {
			p.Entries = p.Entries[:seq]
			prev, e, err := journal.DecodeEntry(p.Entries[seq-1].Bytes)
			must(t, err)
			alter(&e)
			p.Entries[seq-1].Bytes = journal.EncodeEntry(nil, prev, &e)
		}
	}
	const notOpened = "entry 1: this entry does not open a case in the checkpoint's district"
	const notCovered = "configuration log, record …: the checkpoint does not cover this calendar or unit"

	for name, tt := range map[string]struct {
		alter func(*auditview.CaseProof)
		want  string
	}{
		"nothing is altered":         {func(*auditview.CaseProof) {}, ""},
		"a case of another district": {upTo(1, func(e *journal.Entry) { e.Opening.District = "town" }), notOpened},
		"no opening":                 {upTo(1, func(e *journal.Entry) { e.Opening = nil }), notOpened},
		"a second opening": {
			upTo(2, func(e *journal.Entry) { e.Kind = journal.Opened }), "entry 2: " + unreadable,
		},
		"an unreadable entry": {
			func(p *auditview.CaseProof) { p.Entries[1].Bytes = []byte{0xff} }, "entry 2: " + unreadable,
		},
		"a migration that never happened": {
			func(p *auditview.CaseProof) { p.Migrations = []string{p.Definition} },
			"the procedure definitions in the proof do not match the versions that the case migrated to",
		},
		"an unreadable record": {func(p *auditview.CaseProof) { p.Units[0].Bytes = []byte{0xff} }, notCovered},
		"a unit as a calendar": {
			func(p *auditview.CaseProof) { p.Calendars = append(p.Calendars, p.Units[0]) }, notCovered,
		},
		"a calendar that is none": {
			func(p *auditview.CaseProof) {
				p.Calendars[0].Bytes = bytes.Replace(p.Calendars[0].Bytes, []byte(`{"`), []byte(`["`), 1)
			},
			"configuration log: " + unreadable,
		},
		"a value of a later entry": {
			func(p *auditview.CaseProof) { p.Values[0].Seq = int64(len(p.Entries)) + 1 },
			fmt.Sprintf("entry %d: the value …is not the one that was recorded", len(honest.Entries)+1),
		},
	} {
		var p auditview.CaseProof
		must(t, json.Unmarshal(marshal(t, honest), &p))
		tt.alter(&p)
		signProof(t, &p)

		v, err := replay.Verify(marshal(t, p), nil)
		if err != nil || v.OK != (tt.want == "") || !matches(v.Message.EN, tt.want) {
			t.Errorf("%s: Verify() gives OK = %v, %q, %v; want %q", name, v.OK, v.Message.EN, err, tt.want)
		}
	}
}

func TestVerifyTrustsOnlyACheckpointThatAgreesWithTheWitnessesEarlierOnes(t *testing.T) {
	w, proof := proved(t)
	const contradicts = "the proof's checkpoint contradicts an earlier checkpoint that the witness has saved"
	const notSaved = "the proof's checkpoint is not among those that the witness has saved"

	// The proof uses the last of three checkpoints. A checkpoint of another epoch shows that a restore followed it. The
	// case's opening is the second entry of the log.
	for name, tt := range map[string]struct {
		alter        func(saved []checkpoint.Kept)
		want         string
		afterRestore bool
	}{
		"nothing is altered": {alter: func([]checkpoint.Kept) {}},
		"the witness found a contradiction": {
			alter: func(s []checkpoint.Kept) { s[2].Contradicts = true }, want: contradicts,
		},
		"the first had another key": {
			alter: func(s []checkpoint.Kept) { signAgain(t, &s[0]) }, want: contradicts,
		},
		"the saved one has another key": {
			alter: func(s []checkpoint.Kept) { signAgain(t, &s[2]) }, want: notSaved,
		},
		"a restore after the case was opened": {
			alter: func(s []checkpoint.Kept) { s[0].Epoch, s[0].Log.N = "1", 2 }, afterRestore: true,
		},
		"a restore before it was opened": {alter: func(s []checkpoint.Kept) { s[0].Epoch, s[0].Log.N = "1", 1 }},
	} {
		saved := slices.Clone(w.checkpoints["ward"])
		tt.alter(saved)

		v, err := replay.Verify(marshal(t, proof), archive{"ward": saved})
		if err != nil || v.OK != (tt.want == "") || v.Message.EN != tt.want || v.AfterRestore != tt.afterRestore {
			t.Errorf("%s: Verify() gives OK = %v, %q, AfterRestore = %v, %v; want %q and %v",
				name, v.OK, v.Message.EN, v.AfterRestore, err, tt.want, tt.afterRestore)
		}
	}
}

func TestVerifyRejectsAFieldOfTheWrongType(t *testing.T) {
	malformed := []byte(`{"format":"` + auditview.ProofFormat + `","entries":7}`)
	v, err := replay.Verify(malformed, nil)
	if err != nil || v.OK || !matches(v.Message.EN, "the file has a field that is…") {
		t.Errorf("Verify(%s) gives OK = %v, %q, %v; want a rejection", malformed, v.OK, v.Message.EN, err)
	}
}

func TestVerifyRefusesAFileThatIsNoJSON(t *testing.T) {
	_, err := replay.Verify([]byte("proof"), nil)
	if err == nil || !matches(err.Error(), "the file is not a motcua proof…") {
		t.Errorf("Verify() of plain text gives the error %v, want one that says that it is no proof", err)
	}
}
