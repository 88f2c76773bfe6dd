package replay_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/view/auditview"
)

// proved returns a district and a proof of its case "late". The district's calendar changed while that case was open.
func proved(t testing.TB) (*ward, auditview.CaseProof) {
	w := newWard(t, inMemory())
	w.play(slices.Insert(week(), 7, load(monday.Add(4*time.Hour), "an", closedOn("2026-04-01")))...)
	w.play(open(thursday.Add(time.Hour), "unsealed"))
	options := audit.ProofOptions{Checkpoints: w.checkpoints, Values: []string{"name", engine.ActorApplicant}}
	doc, err := audit.For(w.engine.Operator()).Prove(t.Context(), id("late"), options)
	must(t, err)
	return w, doc
}

func marshal(t testing.TB, v any) []byte {
	file, err := json.Marshal(v)
	must(t, err)
	return file
}

// alterations lists changes to a proof. The verifier must reject each of them.
var alterations = map[string]func(p *auditview.CaseProof){
	"number": func(p *auditview.CaseProof) { p.Number = "ward-260302-0001" },
	"size of the seal": func(p *auditview.CaseProof) {
		p.Checkpoint = strings.Replace(p.Checkpoint, "\nregister", "0\nregister", 1)
	},
	"epoch of the seal": func(p *auditview.CaseProof) { p.Checkpoint = strings.Replace(p.Checkpoint, " -\n", " 1\n", 1) },
	"bytes": func(p *auditview.CaseProof) {
		p.Entries[1].Bytes = bytes.Replace(p.Entries[1].Bytes, []byte("binh"), []byte("bich"), 1)
	},
	"position":          func(p *auditview.CaseProof) { p.Entries[1].Position++ },
	"a hash of a proof": func(p *auditview.CaseProof) { p.Entries[0].Proof[1] = p.Entries[0].Proof[0] },
	"a longer proof":    func(p *auditview.CaseProof) { p.Entries[0].Proof = append(p.Entries[0].Proof, p.Entries[0].Proof[0]) },
	"no first entry":    func(p *auditview.CaseProof) { p.Entries, p.Values = p.Entries[1:], p.Values[:0] },
	"an entry left out": func(p *auditview.CaseProof) { p.Entries = slices.Delete(p.Entries, 1, 2) },
	"entries swapped":   func(p *auditview.CaseProof) { p.Entries[1], p.Entries[2] = p.Entries[2], p.Entries[1] },
	"no entries":        func(p *auditview.CaseProof) { p.Entries, p.Values = p.Entries[:0], p.Values[:0] },
	"definition":        func(p *auditview.CaseProof) { p.Definition = strings.Replace(p.Definition, "2", "5", 1) },
	"calendar": func(p *auditview.CaseProof) {
		p.Calendars[1].Bytes = bytes.Replace(p.Calendars[1].Bytes, []byte("04-01"), []byte("03-03"), 1)
	},
	"legal basis": func(p *auditview.CaseProof) { p.Texts[0] = strings.Replace(p.Texts[0], "Luật", "Lệ", 1) },
	"title of a unit": func(p *auditview.CaseProof) {
		p.Units[0].Bytes = bytes.Replace(p.Units[0].Bytes, []byte("Desk"), []byte("Dusk"), 1)
	},
	"calendar left out":   func(p *auditview.CaseProof) { p.Calendars = p.Calendars[:1] },
	"value":               func(p *auditview.CaseProof) { p.Values[0].Value += "!" },
	"name of a value":     func(p *auditview.CaseProof) { p.Values[0].Name = "reason" },
	"entry of a value":    func(p *auditview.CaseProof) { p.Values[0].Seq++ },
	"no entry of a value": func(p *auditview.CaseProof) { p.Values[0].Seq = 0 },
	"a longer salt":       func(p *auditview.CaseProof) { p.Values[0].Salt = append(p.Values[0].Salt, 0) },
}

// alteredFiles returns the altered forms of a proof's file, by name.
func alteredFiles(t testing.TB, file []byte) map[string][]byte {
	all := map[string][]byte{
		"an unchecked member": bytes.Replace(file, []byte(`"number":`), []byte(`"verdict":"in time","number":`), 1),
	}
	for name, alter := range alterations {
		var p auditview.CaseProof
		must(t, json.Unmarshal(file, &p))
		alter(&p)
		all[name] = marshal(t, p)
	}
	return all
}

func TestVerifyProofAcceptsGenuineCaseProofAndRejectsAlteredOnes(t *testing.T) {
	w, doc := proved(t)
	file := marshal(t, doc)
	v, err := audit.VerifyProof(file, w.checkpoints)
	must(t, err)
	for lang, texts := range map[i18n.Lang][]string{i18n.EN: {
		"Proved: a checkpoint of ward covers case ward-260302-0002 up to entry 6, made at 05/03/2026 09:00.\n",
		"Permit, version 1",
		"Limit: 2 working days from 02/03/2026 09:01; due 04/03/2026 17:00; stopped 05/03/2026 09:00 — overdue", "Legal basis:  Luật",
		"held by Office", `Name: "Lê Thị late"`, "The witness received this checkpoint at 05/03/2026 10:00.",
	}, i18n.VI: {"Thời hạn: 2 ngày làm việc từ 02/03/2026 09:01; hạn 04/03/2026 17:00", "đơn vị xử lý: Văn phòng", `Tên: "Lê Thị late"`}} {
		for _, want := range texts {
			if text := render.Text(v, lang); !strings.Contains(text, want) {
				t.Errorf("%q is not in\n%s", want, text)
			}
		}
	}
	english := regexp.MustCompile(`\b(opened|moved|expired|check|sign|done|pass|legal|desk|office|permit|name|by)\b`)
	if word := english.FindString(render.Text(v, i18n.VI)); word != "" {
		t.Errorf("%q is in\n%s", word, render.Text(v, i18n.VI))
	}
	shown, err := w.engine.Operator().Case(t.Context(), id("late"))
	must(t, err)
	for i, e := range v.Case[i18n.EN].History {
		if want := strings.NewReplacer("Nguyễn An", "an", "Trần Bình", "binh").Replace(shown.History[i].Message); e.Message != want {
			t.Errorf("the proof says %q, and the case %q", e.Message, want)
		}
	}
	altered := alteredFiles(t, file)
	altered["a member twice"] = bytes.Replace(file, []byte(`"number":`), []byte(`"number":"1","number":`), 1)
	for name, file := range altered {
		if v, err := audit.VerifyProof(file, nil); err != nil || v.OK || v.Message.IsZero() {
			t.Errorf("%s: VerifyProof = %+v, %v; want a rejection with a message", name, v, err)
		}
	}
	if v, err := audit.VerifyProof(file, archive{"ward": w.checkpoints["ward"][:2]}); err != nil || v.OK {
		t.Errorf("with a seal that the witness does not have: %+v, %v", v, err)
	}
	if _, err := audit.VerifyProof([]byte("{}"), nil); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("no proof at all: %v", err)
	}
}

// inOlderFormat returns a proof as an incompatible release might have written it, with an entry that is unreadable today.
func inOlderFormat(t testing.TB, p auditview.CaseProof) []byte {
	p.Format = "motcua-proof-1"
	p.Entries = []auditview.ProvedLeaf{{Position: 1, Bytes: []byte("an older shape")}}
	return marshal(t, p)
}

func TestVerifyProofOfOlderFormatGivesNoVerdictAndSaysWhatToUse(t *testing.T) {
	w, doc := proved(t)
	v, err := audit.VerifyProof(inOlderFormat(t, doc), w.checkpoints)
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "the release that wrote it") {
		t.Errorf("got %v, want ErrInvalid with the release to use", err)
	}
	if v.OK || !v.Message.IsZero() {
		t.Errorf("the proof got a verdict: %+v", v)
	}
}

func TestCaseProofDisclosesOnlyRequestedPersonalData(t *testing.T) {
	w, _ := proved(t)
	prove := func(name string, o audit.ProofOptions) (auditview.CaseProof, error) {
		return audit.For(w.engine.Operator()).Prove(t.Context(), id(name), o)
	}
	doc, err := prove("good", audit.ProofOptions{Checkpoints: w.checkpoints})
	if file := marshal(t, doc); err != nil || bytes.Contains(file, []byte("Thị")) || doc.Checkpoint != w.checkpoints["ward"][1].Text {
		t.Errorf("want no name, and the earliest seal that covers the case: %v\n%s", err, file)
	}
	if _, err := prove("unsealed", audit.ProofOptions{Checkpoints: w.checkpoints}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("a case that no seal covers: %v", err)
	}
	w.play(erase(thursday.Add(2*time.Hour), "idle", "an"))
	if _, err := prove("idle", audit.ProofOptions{Values: []string{"name"}}); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("an erased value: %v", err)
	}
	if _, err := audit.For(w.as("an", auth.SignedIn)).Prove(t.Context(), id("good"), audit.ProofOptions{}); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a head is no auditor: %v", err)
	}
	w.checkpoints["ward"][1].Log.Hash[0]++
	if _, err := prove("good", audit.ProofOptions{Checkpoints: w.checkpoints}); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("a seal that disagrees: %v", err)
	}
}

// The checker in Python was written from the guide alone, by somebody who had seen neither this code
// nor a proof. The guide's example stays valid too, as every proof in a court's files must.
func TestIndependentPythonCheckerAgreesOnProofs(t *testing.T) {
	testenv.NeedFull(t)
	example, err := os.ReadFile("testdata/proof.json")
	must(t, err)
	if v, err := audit.VerifyProof(example, nil); err != nil || !v.OK {
		t.Errorf("the example: %+v, %v", v, err)
	}
	var bare auditview.CaseProof
	must(t, json.Unmarshal(example, &bare))
	bare.Texts, bare.Units = nil, nil
	v, err := audit.VerifyProof(marshal(t, bare), nil)
	if err != nil || !strings.Contains(render.Text(v, i18n.EN), "This proof file does not include the procedure's texts") {
		t.Errorf("the example without its optional members: %+v, %v", v, err)
	}
	python := testenv.Program(t, "python3")
	path := filepath.Join(t.TempDir(), "proof.json")
	check := func(name string, file []byte, status int, want string) {
		must(t, os.WriteFile(path, file, 0o600))
		run := exec.CommandContext(t.Context(), python, "-IS", "check_proof.py", path)
		if out, _ := run.CombinedOutput(); run.ProcessState.ExitCode() != status || !bytes.HasPrefix(out, []byte(want)) {
			t.Errorf("%s: check_proof.py ended with %v and printed %q; want status %d and the prefix %q", name, run.ProcessState, out, status, want)
		}
	}
	_, doc := proved(t)
	file := marshal(t, doc)
	check("the example", example, 0, "Proved")
	check("the example without its optional members", marshal(t, bare), 0, "Proved")
	check("a new proof", file, 0, "Proved")
	check("an older proof", inOlderFormat(t, doc), 2, "NOT CHECKED")
	for name, altered := range alteredFiles(t, file) {
		check(name, altered, 1, "NOT PROVED")
	}
}

// Another implementation of RFC 6962 accepts the inclusion proofs, with leaves made as the guide says.
func TestIndependentRFC6962LibraryAcceptsInclusionProofs(t *testing.T) {
	_, doc := proved(t)
	s, err := checkpoint.Parse(doc.Checkpoint)
	must(t, err)
	for _, e := range doc.Entries {
		var path [][]byte
		for _, text := range e.Proof {
			hash, err := base64.StdEncoding.DecodeString(text)
			must(t, err)
			path = append(path, hash)
		}
		hash := sha256.Sum256(e.Bytes)
		leaf := rfc6962.DefaultHasher.HashLeaf(append(hash[:], doc.Number...))
		must(t, proof.VerifyInclusion(rfc6962.DefaultHasher, uint64(e.Position-1), uint64(s.Log.N), leaf, path, s.Log.Hash[:]))
	}
}

// No file makes the verifier panic, and one that passes under the district's key says nothing that the
// true proof does not.
func FuzzVerify(f *testing.F) {
	_, doc := proved(f)
	file := marshal(f, doc)
	truth, err := audit.VerifyProof(file, nil)
	must(f, err)
	f.Add(file)
	for _, altered := range alteredFiles(f, file) {
		f.Add(altered)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		v, _ := audit.VerifyProof(file, nil)
		_ = render.Text(v, i18n.VI)
		if !v.OK {
			return
		}
		if v.Key != truth.Key || v.Number != truth.Number || len(v.Entries) > len(truth.Entries) {
			t.Fatalf("VerifyProof accepted %+v, want the key and number of the true proof and no extra entry", v)
		}
		for i, e := range v.Entries {
			for name, value := range e.Values {
				if truth.Entries[i].Values[name] != value {
					t.Fatalf("entry %d: %s is %q", e.Seq, name, value)
				}
			}
			if e.Values = truth.Entries[i].Values; !reflect.DeepEqual(e, truth.Entries[i]) {
				t.Fatalf("VerifyProof accepted the entry %+v, want %+v", e, truth.Entries[i])
			}
		}
	})
}

// The case was opened on Monday, passed on the same day, and signed on Thursday.
func TestVerifiedProofShowsItsProcedureDueDatesAndValues(t *testing.T) {
	_, doc := proved(t)
	v, err := replay.Verify(marshal(t, doc), nil)
	if must(t, err); !v.OK || v.Procedure != "permit" || v.Version != 1 {
		t.Fatalf("the proof is of %q version %d, and OK = %v; want permit version 1", v.Procedure, v.Version, v.OK)
	}

	first, last := v.Entries[0], v.Entries[len(v.Entries)-1]
	if first.Due == nil || !first.Due.Equal(march(3, 17)) || first.Values["name"] != "Lê Thị late" {
		t.Errorf("the opening is %+v, want the name, and a step that is due on Tuesday at 17:00", first)
	}
	if last.Due != nil {
		t.Errorf("after the signature, a step is due at %v", last.Due)
	}
}

// Editors such as Notepad add a byte order mark.
func TestVerifyAcceptsAProofThatBeginsWithAByteOrderMark(t *testing.T) {
	_, doc := proved(t)
	if v, err := replay.Verify(append([]byte("\ufeff"), marshal(t, doc)...), nil); err != nil || !v.OK {
		t.Errorf("Verify() gives OK = %v, %q, %v; want it to pass", v.OK, v.Message.EN, err)
	}
}
