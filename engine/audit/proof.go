package audit

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ProofOptions says which seal a proof rests on, and which personal values it discloses.
type ProofOptions struct {
	// Seals are the seals of a witness. The proof uses the earliest seal that covers the whole case. If Seals is nil,
	// the proof uses the district's current seal, which a witness may never receive.
	Seals seal.Archive
	// Values names the personal values to disclose: fields, documents, [engine.Reason] or [engine.Applicant]. By
	// default the proof discloses none.
	Values []string
}

// Prove returns a proof of a case as it is written now, whatever the client's time. ref names the case, as for
// [engine.Client.Case]. [VerifyProof] checks the JSON encoding of the proof.
//
// It needs the right [auth.OpAuditExport] and, to disclose values, [auth.OpCasePersonal] for the case. It returns
//
//   - [engine.ErrNotFound] if ref names no case that the caller may see;
//   - an [*engine.RefusedError] if ref names an external case;
//   - [engine.ErrInvalid] if a value is not stored, if the seals cannot be read, or if no seal covers the case yet;
//   - [engine.ErrConflict] if the witness's seal disagrees with the store.
func (c Client) Prove(ctx context.Context, ref string, o ProofOptions) (doc view.CaseProof, err error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	k, err := call.Find.OwnCase(ctx, ref, auth.OpAuditExport)
	if err != nil {
		return doc, err
	}
	found, err := call.LoadCase(ctx, k)
	if err != nil {
		return doc, err
	}
	doc = view.CaseProof{Format: view.ProofFormat, Number: found.Number}
	if doc.Values, err = call.disclose(ctx, k, found, o.Values); err != nil {
		return view.CaseProof{}, err
	}
	var entries []casefile.Entry
	for rec, err := range call.Store.Journal(ctx, k.District, k.Case, 0) { // read last, so that it has the entries of the values
		if err != nil {
			return view.CaseProof{}, errmap.Wrap(err)
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return view.CaseProof{}, errmap.Wrap(err)
		}
		if err := call.addDefinition(ctx, &doc, &e); err != nil {
			return view.CaseProof{}, errmap.Wrap(err)
		}
		entries = append(entries, e)
		doc.Entries = append(doc.Entries, view.ProvedLeaf{Position: rec.Position, Bytes: rec.Bytes})
	}
	if len(doc.Entries) == 0 {
		return view.CaseProof{}, errmap.NoCase(ref)
	}
	if len(doc.Texts) <= len(doc.Migrations) {
		doc.Texts = nil
	}
	trees, s, err := call.sealCovering(ctx, k.District, doc.Entries[len(doc.Entries)-1].Position, o.Seals)
	if err != nil {
		return view.CaseProof{}, err
	}
	doc.Seal = s.Text
	return doc, errmap.Wrap(addInclusions(&doc, trees, entries))
}

// VerifyProof checks the JSON encoding of a [view.CaseProof]. It needs no store and no right. If seals is not nil, the
// proof's seal must be among them.
//
// A proof that fails the check is reported in the response, not as an error. VerifyProof returns [engine.ErrInvalid] if
// the file is not a proof at all, or if the seals cannot be read.
func VerifyProof(file []byte, seals seal.Archive) (view.ProofCheck, error) {
	v, err := replay.Verify(file, seals)
	if err != nil || !v.OK {
		return orInvalid(v.ProofCheck, err)
	}
	v.Case = map[i18n.Lang]view.ProvedCase{}
	for _, lang := range i18n.Languages() {
		v.Case[lang] = presenter.Proved(&v.Proof, v.Register, v.Journal, lang)
	}
	return v.ProofCheck, nil
}

// addDefinition adds the procedure version to which an entry pins its case to a proof. Most entries pin none.
func (c *call) addDefinition(ctx context.Context, doc *view.CaseProof, e *casefile.Entry) error {
	if e.Pins() == "" {
		return nil
	}
	m, err := c.Node.Machines.Pinned(ctx, e)
	if err != nil {
		return err
	}
	if e.Opening != nil {
		doc.Definition = string(m.Canonical())
	} else {
		doc.Migrations = append(doc.Migrations, string(m.Canonical()))
	}
	if m.TextsHash == e.TextsHash() {
		doc.Texts = append(doc.Texts, string(m.Texts()))
	}
	return nil
}

// disclose returns the personal values of a case that have one of the names, if the caller may read them. It returns an
// empty slice, not nil, if there are no names.
func (c *call) disclose(ctx context.Context, k store.Key, found txn.StoredCase, names []string) ([]view.ProvedValue, error) {
	values := []view.ProvedValue{}
	if len(names) == 0 {
		return values, nil
	}
	if ok, err := c.Rights.MayRead(ctx, found.Machine, found.Case); !ok {
		return nil, cmp.Or(err, c.Rights.Denied(auth.OpCasePersonal))
	}
	private, err := c.Store.Private(ctx, k.District, k.Case)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		before := len(values)
		for _, p := range private {
			isNamed := p.Name == name || name == engine.Applicant && p.Name == record.ApplicantName
			if isNamed && len(p.Salt) > 0 && len(p.Value) > 0 { // search values have no salt
				values = append(values, view.ProvedValue{Seq: p.Seq, Name: p.Name, Salt: p.Salt, Value: string(p.Value)})
			}
		}
		if len(values) == before {
			return nil, errs.New(errs.ErrInvalid, "the case has no personal value «%s» stored", name).
				WithHint("it may be erased, or this may be an audit copy; values that are not personal are in the entries already")
		}
	}
	return values, nil
}

// sealCovering returns a seal that covers a position of a log, with the Merkle trees that it signs. It is the earliest
// such seal in seals, or the current seal if seals is nil.
func (c *call) sealCovering(ctx context.Context, district string, position int64, seals seal.Archive) (*logtree.Trees, seal.Seal, error) {
	now, isAuditCopy, err := c.Districts.Trees(ctx, district)
	if err != nil {
		return nil, seal.Seal{}, err
	}
	if seals == nil {
		s, err := now.Seal(ctx, isAuditCopy)
		return now, s, errmap.Wrap(err)
	}
	kept, err := callersArchive{seals}.Seals(district)
	if err != nil {
		return nil, seal.Seal{}, err
	}
	for _, k := range kept {
		if k.Log.N < position || k.Log.N > now.Log.N || k.Register.N > now.Register.N {
			continue
		}
		then, err := logtree.ReadTrees(ctx, c.Store, store.District{Name: district, Log: k.Log.N, Register: k.Register.N})
		if err != nil || then.Checkpoint == k.Checkpoint {
			return then, k.Seal, errmap.Wrap(err)
		}
		if k.Epoch == now.Epoch { // in another epoch, a restore may have lost what the seal covers
			zone, _ := c.Zone(ctx, district) // UTC will do for a message
			return nil, seal.Seal{}, (&errs.Error{Kind: errs.ErrConflict, Message: i18n.T("the database disagrees with the seal received at %s", zone.Local(k.Received).Truncate(time.Second))}).
				WithHint("audit it against the seals")
		}
	}
	return nil, seal.Seal{}, errs.New(errs.ErrInvalid, "every seal is either older than the case's last entry or newer than this database").
		WithHint("have the witness take a new seal")
}

// addInclusions adds the inclusion proof of each entry to a proof. It also adds, with their inclusion proofs, the register
// records of the calendars that the entries name, and of the units that held the case, as they were then.
// It strikes from the entries what it has found.
func addInclusions(doc *view.CaseProof, trees *logtree.Trees, entries []casefile.Entry) (err error) {
	for i := range doc.Entries {
		if doc.Entries[i].Proof, err = trees.ProveEntry(doc.Entries[i].Position); err != nil {
			return err
		}
	}
	for _, rec := range slices.Backward(trees.Records) {
		r, err := register.Decode(rec.Bytes)
		if err != nil || r.Body == "" {
			continue
		}
		list, isNeeded := &doc.Calendars, false
		for i := range entries {
			switch e := &entries[i]; {
			case r.Position > e.Register:
			case r.Kind == register.CalendarKind && r.Key == e.Calendar:
				isNeeded, e.Calendar = true, ""
			case r.Kind == string(organisation.UnitFact) && r.Key == e.Holder.Unit:
				list = &doc.Units
				isNeeded = true
				e.Holder.Unit = ""
			}
		}
		if !isNeeded {
			continue
		}
		proof, err := trees.ProveRecord(rec.Position)
		if err != nil {
			return err
		}
		*list = slices.Insert(*list, 0, view.ProvedLeaf{Position: rec.Position, Bytes: rec.Bytes, Proof: proof})
	}
	return nil
}
