package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Erase deletes the personal data that a committed Erased entry lists, first from the case itself and then from its
// child cases at every depth. It never changes a parent or a sibling of the case. Erase is idempotent, so background
// work can call it again to finish an interrupted erasure.
//
// A child case always loses the copies that it was sent. What was written in the child itself is kept in three
// situations, because it may be another office's evidence:
//
//   - The child is in another district than its parent.
//   - The erasure lists the texts of single entries, as every erasure of reasons does while [Cases.KeepsReasons].
//   - The text is a note or a reason, and the child is open or can be reopened.
func (cs *Cases) Erase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	loaded, err := cs.ReadCase(ctx, key)
	if err != nil {
		return err
	}
	if err := cs.eraseInCase(ctx, key, entry); err != nil {
		return err
	}

	var names []string
	for _, value := range entry.Documents {
		names = append(names, value.Name)
	}
	return cs.eraseInChildren(ctx, loaded, entry, names)
}

// KeepsReasons reports whether the [decider.ProtectedReasons] of c must not be erased at the given time, because c is
// open or [decider.ReasonsKeptUntil] has not passed. A case that its parent closed keeps them as long as the parent.
func (cs *Cases) KeepsReasons(ctx context.Context, c *casefile.Case, at time.Time) (bool, error) {
	if !c.Ended() {
		return true, nil
	}
	state, err := cs.ConfigLogs.Refresh(ctx, c.District)
	if err != nil {
		return false, err
	}
	latest := state.LatestCalendar()
	if !at.After(decider.ReasonsKeptUntil(c, cmp.Or(state.Calendar(c.Calendar), latest), latest)) {
		return true, nil
	}

	if !c.WasEndedByParent() || cs.ConfigLogs.HasLeft(ctx, c.Parent.District) {
		return false, nil
	}
	parent, err := cs.ReadCase(ctx, record.CaseKey(c.Parent.District, c.Parent.Case))
	if errors.Is(err, store.ErrNotFound) { // the parent is in another database
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return cs.KeepsReasons(ctx, parent.Case, at)
}

// HasLostReasons reports whether reasons were erased from the ended case c after its period for reopening, as that
// period stood at the erasure. Such an erasure may include other units' reasons, so c must not be reopened.
func (cs *Cases) HasLostReasons(ctx context.Context, c *casefile.Case) (bool, error) {
	if c.EndingSeq() == 0 || c.EndingSeq() == c.Seq {
		return false, nil
	}
	state, err := cs.ConfigLogs.Get(ctx, c.District)
	if err != nil {
		return false, err
	}
	own := cmp.Or(state.Calendar(c.Calendar), state.LatestCalendar())
	if !c.At.After(c.ReopenUntil(own, own)) { // no entry is late enough, so the journal need not be read
		return false, nil
	}

	caseJournal, err := cs.ReadJournal(ctx, record.CaseKey(c.District, c.ID))
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(caseJournal.Entries, func(e journal.Entry) bool {
		listsReasons := record.ErasesEntryTexts(&e) || journal.FindDocument(e.Documents, procedure.NeedReason) != nil
		if e.Kind != journal.Erased || !listsReasons {
			return false
		}
		latest := cmp.Or(state.CalendarAt(e.At), own)
		if c.Pending != nil && e.Seq > c.Pending.Request { // a rollback proposed earlier protected the reasons
			return e.At.After(decider.ReasonsKeptUntil(c, own, latest))
		}
		return e.At.After(c.ReopenUntil(own, latest))
	}), nil
}

// eraseInCase carries out an erasure of personal data in one case, without its children. It deletes the personal values
// and attachments that the given entry lists. It also deletes the drafts that officers have saved for the case, unless
// the entry is the engine's.
func (cs *Cases) eraseInCase(ctx context.Context, key store.Key, entry *journal.Entry) error {
	if err := cs.ReleaseAttachments(ctx, cs.Attachments, key, entry); err != nil {
		return err
	}

	// Delete all the drafts, because any draft may quote a personal value. But the engine may be passing on the erasure
	// of another district, which must not reach them.
	if entry.Actor != journal.Engine {
		// Ignore ErrReadOnly, which comes from a query that applies a pending erasure only in memory. The real erasure
		// deletes the drafts later.
		if err := kv.EraseCase(ctx, cs.Store, key); err != nil && !errors.Is(err, store.ErrReadOnly) {
			return err
		}
	}
	return cs.EraseOwn(ctx, key, entry)
}

// eraseInChildren applies an erasure of personal data to all descendants of the parent case. names lists the fields and
// documents to erase, as the parent names them. A failure in one child does not stop the others, and the errors are
// joined.
func (cs *Cases) eraseInChildren(
	ctx context.Context, parent *LoadedCase, erasure *journal.Entry, names []string,
) error {
	var failures []error
	for i := range parent.Case.Children {
		failures = append(failures, cs.eraseInChild(ctx, parent, &parent.Case.Children[i], erasure, names))
	}
	return errors.Join(failures...)
}

// eraseInChild applies an erasure of personal data to one child of the parent case, and then to the child's
// descendants. names lists the fields and documents to erase, as the parent names them.
func (cs *Cases) eraseInChild(
	ctx context.Context, parent *LoadedCase, ref *casefile.Child, erasure *journal.Entry, names []string,
) error {
	// Skip a district that was relocated to another database, because its copy here is read-only.
	if cs.ConfigLogs.HasLeft(ctx, ref.District) {
		return nil
	}
	key := record.CaseKey(ref.District, ref.ID)
	child, err := cs.ReadCase(ctx, key)
	// The child is not opened yet. When it is opened, it will inherit only the values that its parent still has.
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}

	isForeign := ref.District != parent.Case.District
	names = namesInChild(parent.Machine, child.Machine, ref, names)
	values, err := cs.valuesToErase(ctx, key, erasure, names, isForeign)
	if err != nil {
		return err
	}

	// Beyond the border of a district, only the copies of the values that are erased here remain to be erased. Treat
	// them as an erasure by the engine, which reaches nothing else.
	passedOn := &journal.Entry{Actor: erasure.Actor, At: erasure.At, Documents: values}
	if isForeign {
		passedOn.Actor = journal.Engine
		erasure = passedOn
	}

	// Record the erasure in the child's own journal before deleting the values.
	if len(values) > 0 {
		cmd := &decider.Command{Event: journal.EventErase, Actor: journal.Engine, Documents: values}
		if err := cs.Send(ctx, key, cmd, erasure.At, nil); err != nil {
			return err
		}
		if err := cs.eraseInCase(ctx, key, passedOn); err != nil {
			return err
		}
	}
	return cs.eraseInChildren(ctx, child, erasure, names)
}

// namesInChild converts the names of a parent case's fields and documents to the names that the same values have in a
// child case. An erasure of personal data uses the result to find the values in the child. Names with no counterpart in
// the child are dropped.
//
// The ref parameter is the parent's record of the child. The parent's procedure declares which values go to the child
// (With), and which come back from it (Returns).
func namesInChild(parent, child *procedure.Machine, ref *casefile.Child, names []string) (translated []string) {
	switch {
	// Do not erase by name in a confidential child of a case that is not confidential. The child may hold notes about
	// the very person who asks for the erasure, who must not be able to delete them.
	case child.Confidential && !parent.Confidential:
		return nil
	case ref.IsSteps || ref.IsAdvisory(): // these kinds of child use the parent's own fields and documents
		return names
	}

	translate := func(inParent, inChild string) {
		for _, name := range names {
			if renamed, isCopied := (procedure.Pair{To: inChild, From: inParent}).Rename(name); isCopied {
				translated = append(translated, renamed)
			}
		}
	}

	translate(procedure.NeedReason, procedure.NeedReason)
	for _, state := range parent.States {
		declared := ref.DeclaredBy(state)
		if declared == nil {
			continue
		}
		for _, pair := range declared.With {
			translate(pair.From, pair.To)
		}
		for _, pair := range declared.Returns {
			translate(pair.To, pair.From)
		}
	}
	return translated
}

// valuesToErase lists the personal values that a child case must lose because of an erasure in one of its ancestors.
// key identifies the child, and isForeign says that it is in another district than its parent. Each result also lists
// the value's attached files.
//
// The child loses its copies of the erased values, and its values with the given names unless they were written after
// the erasure. [Cases.Erase] lists the exceptions.
func (cs *Cases) valuesToErase(
	ctx context.Context, key store.Key, erasure *journal.Entry, names []string, isForeign bool,
) ([]journal.Document, error) {
	private, err := store.PrivateOf(ctx, cs.Store, key.District, key.Case)
	if err != nil {
		return nil, err
	}
	child, err := cs.ReadJournal(ctx, key)
	if err != nil {
		return nil, err
	}
	keepsReasons, err := cs.KeepsReasons(ctx, child.Case, erasure.At)
	if err != nil {
		return nil, err
	}

	// An entry by the engine only passes on an ancestor's erasure, perhaps much later. It must not erase by name,
	// because that could delete newer values.
	isOfTexts := record.ErasesEntryTexts(erasure)
	isOnlyOfCopies := isOfTexts || erasure.Actor == journal.Engine

	// A field can have had several values over time. Those before a copy are erased with it.
	lastCopy := map[string]int64{}
	for _, value := range private {
		if isListed(erasure, value) {
			lastCopy[value.Name] = value.Seq
		}
	}

	var values []journal.Document
	for _, value := range private {
		if value.Seq < 1 || value.Seq > int64(len(child.Entries)) { // only in a damaged store
			continue
		}
		entry := &child.Entries[value.Seq-1]

		// The erasure may be delivered again at any time, and must not then delete values that were written after it.
		isNamed := slices.Contains(names, value.Name) && !entry.At.After(erasure.At)
		isOfSameField := isNamed || value.Seq <= lastCopy[value.Name]
		isReached := isListed(erasure, value) || (isOfSameField && !isOnlyOfCopies)

		wasSent := entry.Opening != nil || entry.Actor == journal.Parent
		isKeptReason := value.Name == procedure.NeedReason && keepsReasons
		isKept := !wasSent && (isForeign || isOnlyOfCopies || isKeptReason)
		if !isReached || isKept {
			continue
		}

		erased := journal.Document{Name: value.Name, Commitment: record.Commitment(value.Salt, value.Value)}
		if isOfTexts {
			erased = record.EntryText(value.Seq, erased.Commitment)
		}
		for _, document := range entry.Documents {
			if document.Commitment == erased.Commitment {
				erased.Files = document.Files
			}
		}
		values = append(values, erased)
	}
	return values, nil
}

// EraseOwn deletes from one case the personal values that entry, the record of an erasure, lists. It does not touch
// other values of the same name, attachments or child cases.
func (cs *Cases) EraseOwn(ctx context.Context, key store.Key, entry *journal.Entry) error {
	private, err := store.PrivateOf(ctx, cs.Store, key.District, key.Case)
	if err != nil {
		return err
	}

	// Each call to a store may rewrite its files, so erase consecutive values of one name together.
	type run struct {
		name        string
		first, last int64
	}
	var runs []*run
	current := map[string]*run{}
	for _, value := range private {
		switch {
		case !isListed(entry, value):
			delete(current, value.Name)
		case current[value.Name] != nil:
			current[value.Name].last = value.Seq
		default:
			current[value.Name] = &run{name: value.Name, first: value.Seq, last: value.Seq}
			runs = append(runs, current[value.Name])
		}
	}

	for _, r := range runs {
		// If the applicant's id is erased, also erase the lookup key (handle) derived from it. That key would otherwise
		// still link the case to the person's other cases.
		names := []string{r.name}
		if r.name == record.ApplicantName {
			names = append(names, store.HandleName)
		}
		if _, err := cs.Store.Erase(ctx, key.District, key.Case, r.first, r.last, names...); err != nil {
			return err
		}
	}
	return nil
}

// isListed reports whether erasure lists the salted hash of value.
func isListed(erasure *journal.Entry, value store.PrivateValue) bool {
	commitment := record.Commitment(value.Salt, value.Value)
	return slices.ContainsFunc(erasure.Documents, func(d journal.Document) bool { return d.Commitment == commitment })
}

// DraftName returns the name under which an officer's draft for an event of a case is stored in [kv.Draft]. The format
// is "case-id/officer/event".
func DraftName(id uuid.UUID, officer, event string) string {
	return id.String() + "/" + Segment(officer) + "/" + event
}

// Segment escapes an officer's id for use as one part of a slash-separated name, by replacing each slash with a space.
// This keeps one officer from forming a name that belongs to another. The result is unambiguous, because ids contain no
// spaces.
func Segment(officer string) string { return strings.ReplaceAll(officer, "/", " ") }
