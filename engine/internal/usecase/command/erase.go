package command

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// erase executes a command that erases personal data from a case. It first records the erasure in the journal, and then
// deletes the stored values.
func (x executor) erase(ctx context.Context, sub *submission) (Result, error) {
	current, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return Result{}, err
	}
	sub.isInTransit, err = x.isInTransit(ctx, current.Case)
	if err != nil {
		return Result{}, err
	}
	described, err := x.Read.DescribeFully(ctx, current)
	if err != nil {
		return Result{}, err
	}
	erasable, err := x.selectErased(ctx, sub, described)
	if err != nil {
		return Result{}, err
	}

	if err := x.checkFilesErasable(ctx, sub); err != nil {
		return Result{}, err
	}

	result, err := x.execute(ctx, sub)
	if err != nil {
		if refused, isRefusal := errors.AsType[*errs.RefusedError](err); isRefusal && len(sub.erase) == 0 {
			sub.explainNothingErased(refused, erasable)
		}
		return result, err
	}

	// If this is interrupted, background work finishes the deletion when it processes the entry.
	err = x.Node.Cases.Erase(ctx, sub.key, &result.RawEntry)
	return result, errmap.Wrap(err)
}

// isInTransit reports whether c has been transferred to another district, but the new case there is not known to exist
// yet. Until then c has the only copy of the applicant's values and files, so they must not be erased.
func (x executor) isInTransit(ctx context.Context, c *casefile.Case) (bool, error) {
	if !c.IsTransferred() {
		return false, nil
	}

	// The sending district records the arrival of each transfer. Check that record first, so that erasure works while
	// the receiving district is down.
	hasArrived, err := kv.Successor.Has(ctx, x.Store, c.District, c.ID)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	if hasArrived {
		return false, nil
	}

	to := c.TransferredTo
	if !x.Answers(ctx, to.District) {
		return true, nil
	}
	// If the receiving district is not in this database, it has moved to another. A district moves only after its
	// transfers are delivered, so the case has arrived.
	if _, err := x.Node.ConfigLogs.Get(ctx, to.District); errors.Is(err, directory.ErrNoDistrict) {
		return false, nil
	}
	rows, err := x.Node.Cases.Rows(ctx, []store.Key{record.CaseKey(to.District, to.Case)})
	if err != nil {
		return false, errmap.Wrap(err)
	}
	return rows[0].Seq == 0, nil
}

// explainNothingErased improves the error for an erase command that matched no stored value. It appends the list of
// values that can still be erased. If the command did not say what to erase, it also changes the field error from
// "invalid" to "missing". If the command asked only for protected reasons, the error says that instead.
//
// It modifies the error in place, and does nothing if the command was refused for another reason.
func (s *submission) explainNothingErased(refused *errs.RefusedError, erasable namematch.Candidates) {
	refusal, ok := errors.AsType[*casefile.Refusal](refused)
	if !ok {
		return
	}
	i := slices.IndexFunc(refusal.Fields, func(bad casefile.FieldError) bool { return bad.Key == casefile.FieldName })
	if i < 0 {
		return
	}

	if !s.whyProtected.IsZero() {
		*refusal = *s.nothingToErase()
		refused.Detail = presenter.Refusal(refusal, s.lang)
		refused.Fields = nil
		return
	}

	if !s.input.Has(casefile.FieldName) {
		refusal.Fields[i].Problem = casefile.Missing
		refused.Fields[i].Code = casefile.Missing
	}
	refusal.Allowed = nil // no other event would erase anything

	seq, isEntry := s.entryToErase()
	switch {
	case isEntry && len(erasable) > 0:
		numbers := make([]string, len(erasable))
		for i, entry := range erasable {
			numbers[i] = entry.ID
		}
		refusal.Reason = i18n.T("entry %d has no note or reason that can be erased; entries that have one: %s",
			seq, strings.Join(numbers, ", "))
	case !s.whyUnerasable.IsZero():
		refusal.Reason = s.whyUnerasable
	case isEntry:
		refusal.Reason = i18n.T("entry %d has no note or reason that can be erased", seq)
	case len(erasable) > 0:
		refusal.Reason = i18n.T("%v; remaining: %v", refusal.Reason, erasable.List(len(erasable)))
	default:
		return
	}
	refused.Detail.Reason = refusal.Reason.In(s.lang)
}

// nothingToErase returns the refusal of an erase command for which selectErased has selected nothing.
func (s *submission) nothingToErase() *casefile.Refusal {
	if !s.whyProtected.IsZero() {
		return &casefile.Refusal{Code: casefile.CodeNotYours, Event: journal.EventErase, Reason: s.whyProtected}
	}
	reason := i18n.T("there is no personal data with that name")
	if !s.whyUnerasable.IsZero() {
		reason = s.whyUnerasable
	}
	return &casefile.Refusal{Code: casefile.CodeNeeds, Event: journal.EventErase, Reason: reason}
}

// selectErased finds the stored personal values that an erase command asks to remove, and puts them in sub.erase. A
// command can erase one field, one document, the applicant's identity, all notes and reasons, or those of one entry.
// The name of a list or of an item stands for all its cells, even if the item has been removed.
//
// The reasons in [decider.ProtectedReasons] are not selected while the case is open or can be reopened.
//
// The result lists everything that could be erased in the case, for use in forms and error messages.
func (x executor) selectErased(
	ctx context.Context, sub *submission, described *presenter.Case,
) (namematch.Candidates, error) {
	private, err := store.PrivateOf(ctx, x.Store, sub.key.District, sub.key.Case)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	caseJournal, err := x.Node.Cases.ReadJournal(ctx, sub.key)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	keepsReasons, err := x.Node.Cases.KeepsReasons(ctx, caseJournal.Case, cmp.Or(sub.now, described.Now))
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	texts := textsOf(described, caseJournal.Entries, private, keepsReasons)

	sub.erase = []journal.Document{} // non-nil marks the command as an erasure
	if seq, ok := sub.entryToErase(); ok {
		return sub.selectEntryText(seq, texts), nil
	}

	nameField := described.ApplicantField()
	erasable := erasableValues(described.Machine, private, nameField)

	field := sub.nameToErase(described.Machine, erasable)
	_, isExtraDocument := journal.ExtraDocumentTitle(field)

	// Values whose names start with "@" are internal, and cannot be erased by name. One example is the reason given for
	// an erasure.
	if strings.HasPrefix(field, "@") {
		return erasable, nil
	}

	// The name "reason" would also reach the reasons in child cases, so list the texts one by one while any are kept.
	if field == procedure.NeedReason && keepsReasons {
		sub.erase = append(sub.erase, texts.erasable...)
		sub.whyProtected = described.ProtectedReasonsText(texts.protected)
		return erasable, nil
	}

	for _, value := range private {
		// An extra document is one that the procedure does not list. Its description is stored separately, but is
		// erased with it. Erasing the applicant removes the applicant's id, name and telephone number.
		isItsDescription := isExtraDocument && value.Name == record.ExtraDocumentWords(field)
		isPartOfApplicant := field == journal.Applicant && identifiesApplicant(value.Name, nameField)
		isSelected := procedure.IsWithin(value.Name, field) || isItsDescription || isPartOfApplicant
		// A stored value may be empty, which leaves nothing to erase.
		if isSelected && len(value.Value) > 0 {
			sub.erase = append(sub.erase, erasedValue(described.Machine, value))
		}
	}
	return erasable, nil
}

// nameToErase returns the name of the value that an erase command gives by its name or title, or else the text as it
// was typed. An erasure cannot be undone, so the search includes what is not erasable, lest one value be taken for a
// similar one.
func (s *submission) nameToErase(m *procedure.Machine, erasable namematch.Candidates) string {
	typed := s.input.Text(casefile.FieldName)
	if typed == journal.Applicant || typed == procedure.NeedReason {
		return typed
	}

	all := slices.Clone(erasable)
	for _, field := range m.Fields {
		all.Add(field.Name, false, field.Title)
	}
	for _, document := range m.Documents {
		all.Add(document.Name, false, document.Title)
	}
	if cell := m.Field(typed); cell != nil && procedure.IsCell(typed) {
		all.Add(typed, false, cell.Title)
	}

	name, err := all.Find("", typed)
	if unmatched, ok := errors.AsType[*errs.Error](err); ok {
		if errors.Is(err, errs.ErrInvalid) {
			s.whyUnerasable = i18n.Join([]i18n.Text{unmatched.Message, unmatched.Hint}, "; ")
		}
		return typed
	}
	if field := m.Field(name); field != nil && !field.Personal && countPersonal(field.Columns) == 0 {
		s.whyUnerasable = i18n.T("the procedure does not mark that field as personal, so its value is part of the journal and cannot be erased")
	}
	return name
}

func countPersonal(fields []procedure.Field) (n int) {
	for i := range fields {
		if fields[i].Personal {
			n++
		}
	}
	return n
}

// entryToErase returns the entry number that an erase command gives in place of the name of a value.
func (s *submission) entryToErase() (seq int64, ok bool) {
	seq, err := strconv.ParseInt(s.input[casefile.FieldName].TextAs(procedure.Integer), 10, 64)
	if err != nil {
		return 0, false
	}
	return seq, true
}

// entryTexts holds the notes and reasons that are still stored for a case, apart from the reasons for erasures.
type entryTexts struct {
	described *presenter.Case
	entries   []journal.Entry
	erasable  []journal.Document // each is a [record.EntryText]
	protected []decider.ProtectedReason
}

func textsOf(
	described *presenter.Case, entries []journal.Entry, private []store.PrivateValue, keepsReasons bool,
) entryTexts {
	texts := entryTexts{described: described, entries: entries}
	if keepsReasons {
		texts.protected = described.ProtectedReasons(entries, private)
	}

	unprotected := record.IndexPrivate(private)
	for _, reason := range texts.protected {
		delete(unprotected, reason.Text)
	}
	for i := range entries {
		if entry := &entries[i]; entry.Kind != journal.Erased && unprotected[entry.Reason] != nil {
			texts.erasable = append(texts.erasable, record.EntryText(entry.Seq, entry.Reason))
		}
	}
	return texts
}

// protecting returns the element of t.protected for the reason of entry, or an empty slice if there is none.
func (t entryTexts) protecting(entry *journal.Entry) []decider.ProtectedReason {
	isOther := func(reason decider.ProtectedReason) bool { return reason.Text != entry.Reason }
	return slices.DeleteFunc(slices.Clone(t.protected), isOther)
}

// selectEntryText puts the note or reason of entry seq in s.erase, and returns it as the only choice for a form. If
// that entry has no erasable text, it returns the texts that can be erased instead.
func (s *submission) selectEntryText(seq int64, texts entryTexts) (erasable namematch.Candidates) {
	for _, text := range texts.erasable {
		of := record.EntryOfText(text.Name)
		choice := namematch.Candidate{ID: strconv.FormatInt(of, 10), Title: i18n.T("the text of entry %d", of)}
		if of == seq {
			s.erase = append(s.erase, text)
			return namematch.Candidates{choice}
		}
		erasable = append(erasable, choice)
	}

	if 1 <= seq && seq <= int64(len(texts.entries)) {
		s.whyProtected = texts.described.ProtectedReasonsText(texts.protecting(&texts.entries[seq-1]))
	}
	return erasable
}

// offerErasable fills in the form for erasing personal data, by adding the erasable values as choices. It adds nothing
// if the actor is not allowed to erase.
func offerErasable(option *decider.Option, erasable namematch.Candidates) {
	i := slices.IndexFunc(option.Fields, func(field decider.Field) bool { return field.Key() == casefile.FieldName })
	if i < 0 || (option.Refusal != nil && option.Refusal.Code == casefile.CodeNotYours) {
		return
	}

	field := &option.Fields[i]
	for _, candidate := range erasable {
		field.Choices = append(field.Choices, decider.Choice{Value: candidate.ID, Title: candidate.Title})
	}
}

// identifiesApplicant reports whether the named personal value is the applicant's id, name or telephone number. A
// command to erase the applicant removes all three. nameField is the procedure's field for the applicant's name.
func identifiesApplicant(name, nameField string) bool {
	return name == record.ApplicantName || name == nameField || name == procedure.Phone
}

// erasedValue returns what the journal records about a personal value when it is erased: the value's name and its
// salted hash. For a document, the record also identifies the document's files.
func erasedValue(m *procedure.Machine, value store.PrivateValue) journal.Document {
	erased := journal.Document{Name: value.Name, Commitment: record.Commitment(value.Salt, value.Value)}

	_, isExtraDocument := journal.ExtraDocumentTitle(value.Name)
	if isExtraDocument || m.Document(value.Name) != nil {
		_, erased.Files, _ = record.DecodeFiles(value.Value)
	}
	return erased
}

// erasableValues lists what can still be erased from a case, given its stored personal values. The list can include the
// applicant's identity, personal fields, documents, and the reasons given with commands. nameField is the field for the
// applicant's name.
//
// The reason for an earlier erasure is not listed, so that the case can always say why its data was erased.
func erasableValues(m *procedure.Machine, private []store.PrivateValue, nameField string) namematch.Candidates {
	var erasable namematch.Candidates
	addOnce := func(id string, title i18n.Text) {
		if !slices.ContainsFunc(erasable, func(c namematch.Candidate) bool { return c.ID == id }) {
			erasable.Add(id, false, title)
		}
	}

	for _, value := range private {
		if len(value.Value) == 0 { // the store allows a salt without a value, which leaves nothing to erase
			continue
		}
		if identifiesApplicant(value.Name, nameField) {
			addOnce(journal.Applicant, i18n.T("Applicant"))
		}

		// An extra document (one that the procedure does not list) has a description, stored under "@" plus the
		// document's name. List the two as one item.
		extraName := strings.TrimPrefix(value.Name, "@")
		extraTitle, isExtraDocument := journal.ExtraDocumentTitle(extraName)
		field := m.Field(value.Name)
		document := m.Document(value.Name)
		switch {
		case field != nil:
			if cell, isCell := procedure.ParseCell(value.Name); isCell {
				offerGroups(m.Field(cell.List), cell.Item, addOnce)
			}
			addOnce(value.Name, field.Title)
		case document != nil:
			addOnce(value.Name, document.Title)
		case isExtraDocument:
			addOnce(extraName, extraTitle)
		case value.Name == procedure.NeedReason:
			addOnce(procedure.NeedReason, i18n.T("Reason"))
		}
	}
	return erasable
}

// offerGroups calls add for the names that erase several cells at once: that of list, and that of its item n if the item
// can have more than one personal cell.
func offerGroups(list *procedure.Field, n int, add func(name string, title i18n.Text)) {
	add(list.Name, i18n.T("%s: all personal data", list.Title))
	if countPersonal(list.Columns) > 1 {
		add(procedure.Cell{List: list.Name, Item: n}.String(), i18n.T("%s: all personal data", list.ItemTitle(n)))
	}
}
