package query

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/upload"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// An opinion is a child case that asks another office to agree or object. The officers of the opinion may have no
// access to the parent case, and vice versa. This file lets each side read a little from the other: the parent's
// question and applicant, and the answer. It also lets a later case of the application read the reason for an objection.
// Nothing is copied, so erasing the original removes it for all readers.
//
// A child case with its own procedure is answered in the same way, unless the applicant takes part in it. Its answer is
// what the transition that ends it needs or issues.
//
// These reads are exceptions to law 5 (see package engine), and are allowed only for display. Stored statistics must
// not depend on the question or the answer.

var (
	textQuestionUnreachable = i18n.T("The request cannot be shown, because the district that sent it cannot be reached. Try again later.")
	textQuestionLost        = i18n.T("The request's question cannot be read from the parent case. Contact the office that sent the request.")
	textQuestionPersonal    = i18n.T("The question is shown only to those who may read the documents of this request.")
	textQuestionErased      = i18n.T("The request's question was erased from the parent case.")
)

// question returns the question that an officer wrote when asking another office for its opinion. The request parameter
// is the child case in which that office answers. The text is read from the parent case.
//
// If the question cannot be shown, whyNot explains why to the user. Both results are empty if the case is not a request
// for an opinion, or if no question was written.
func (c reader) question(ctx context.Context, request *presenter.Case) (text string, whyNot i18n.Text, err error) {
	if !request.Machine.IsOpinion() {
		return "", i18n.Text{}, nil
	}
	parent := record.CaseKey(request.File.Parent.District, request.File.Parent.Case)
	if !c.Answers(ctx, parent.District) {
		return "", textQuestionUnreachable, nil
	}

	journal, err := c.Node.Cases.ReadJournal(ctx, parent)
	if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrNotFound) {
		return "", textQuestionLost, nil
	}
	if err != nil {
		return "", i18n.Text{}, errmap.Wrap(err)
	}

	asking := history.AskingEntry(journal.Entries, request.File)
	switch {
	case asking == nil: // the entry was lost in a database restore
		return "", textQuestionLost, nil
	case !putsQuestion(asking):
		return "", i18n.Text{}, nil
	case !request.IsReadable:
		return "", textQuestionPersonal, nil
	}

	private, err := store.PrivateOf(ctx, c.Store, parent.District, parent.Case)
	if err != nil {
		return "", i18n.Text{}, errmap.Wrap(err)
	}
	reason := record.Find(private, asking.Reason)
	if reason == nil {
		return "", textQuestionErased, nil
	}
	return string(reason), i18n.Text{}, nil
}

// itemOf says which item of its parent's list request is about; see [presenter.Case.RequestItem]. It returns "" if there
// is none, or if the parent cannot be read. Another district is told only what the procedure sends, and so is an office
// that a confidential case has asked.
func (c reader) itemOf(ctx context.Context, request *presenter.Case) string {
	ref := request.File.Parent
	if ref.Case == "" || !c.Answers(ctx, ref.District) {
		return ""
	}
	// Do not bring the parent up to date, which would cost a list a read for each row. What was asked does not change.
	read, err := c.Node.Cases.ReadCase(ctx, record.CaseKey(ref.District, ref.Case))
	if err != nil { // the request must stay readable
		return ""
	}
	loaded := read.Stored()
	child := loaded.Child(request.File.ID)
	if child == nil || child.Item() == 0 {
		return ""
	}

	parent := presenter.Case{
		District: request.District, File: loaded.Case, Machine: loaded.Machine, Labels: presenter.NewLabels(loaded.Machine),
	}
	return parent.RequestItem(child, ref.District != request.File.District || loaded.Machine.Confidential)
}

// putsQuestion reports whether a journal entry that requests another office's opinion includes a question to show to
// that office. The officer writes the question in the entry's Reason.
func putsQuestion(entry *journal.Entry) bool {
	return entry.ByOfficer() && !entry.Reason.IsZero()
}

// nameInOpinion returns the name of parent's applicant to a caller who may read request, but not parent's personal data.
// The result is "" unless request asks for an opinion and came with documents, which name the applicant anyway. Both
// cases must be in one district, because another district gets only what the procedure sends.
func (c reader) nameInOpinion(ctx context.Context, request, parent *presenter.Case) (string, error) {
	isSent := func(doc journal.Document) bool { return !isPartOfAnswer(request.Machine, doc.Name) }
	if !request.Machine.IsOpinion() || parent.Machine.Confidential || !slices.ContainsFunc(request.File.Documents, isSent) {
		return "", nil
	}

	key := record.CaseKey(parent.File.District, parent.File.ID)
	private, err := store.PrivateOf(ctx, c.Store, key.District, key.Case)
	if name := journal.FindFieldValue(parent.File.Data, parent.ApplicantField()); name != nil {
		return string(record.Find(private, name.Commitment)), errmap.Wrap(err)
	}
	return "", errmap.Wrap(err)
}

// addAnswer adds to doc, the description of child, the files and conditions of the other office's answer, and any
// standing objection.
func (c reader) addAnswer(
	ctx context.Context, doc *view.Child, parent *presenter.Case, child *casefile.Child,
) (err error) {
	if err := c.addWrittenAnswer(ctx, doc, parent, child); err != nil {
		return err
	}
	if c.mayOpenAnswer(parent, child) {
		parent.AddCondition(doc, child)
	}
	if !doc.ObjectionStands {
		return nil
	}
	parent.AddObjection(doc, child)
	doc.ObjectionReason = cmp.Or(doc.ObjectionReason, doc.AnswerReason)

	// The reason for an opinion is copied to the parent. A child with a procedure of its own may have given its reason
	// before its last transition. That reason is shown only to officers who may read both cases.
	_, request := procedure.SplitRequest(child.Procedure)
	isOfficer := c.Who.Service == nil && !c.Applicant.IsSet()
	if request != "" || !isOfficer || !doc.IsVisible || !parent.IsReadable {
		return nil
	}

	refused, err := c.Read.Case(ctx, record.CaseKey(child.District, child.ID))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) { // the parent must stay readable
		return nil
	}
	if err != nil {
		return err
	}
	if err := c.Read.AddPrivate(ctx, refused); err != nil {
		return err
	}
	doc.ObjectionReason = cmp.Or(refused.RefusalReason(), doc.ObjectionReason)
	return nil
}

// addWrittenAnswer adds to doc the files, values and reason that another office gave as its answer in child.
//
// It sets nothing if the child has not answered, or if the caller may not read the answer. It also sets nothing if the
// child cannot be read, so that the parent can still be shown.
func (c reader) addWrittenAnswer(
	ctx context.Context, doc *view.Child, parent *presenter.Case, child *casefile.Child,
) error {
	if !c.mayOpenAnswer(parent, child) || !c.Answers(ctx, child.District) {
		return nil
	}
	answer, err := c.writtenAnswer(ctx, child)
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) { // the parent must stay readable
		return nil
	}
	if err != nil {
		return err
	}

	for _, document := range answer.documents {
		files, _, _ := record.DecodeFiles(record.Find(answer.private, document.Commitment))
		for i, file := range files {
			ref := presenter.FileRef(document.Name, i) + "@" + strconv.FormatInt(child.EndedSeq, 10)
			shown, err := c.describeFile(ctx, file, ref, parent.IsReadable)
			if err != nil {
				return err
			}
			doc.AnswerFiles = append(doc.AnswerFiles, shown)
		}
	}

	// The words of a built-in opinion are copied to the parent, and shown as a condition or an objection.
	if answer.owner.Case == nil || answer.owner.Machine.IsOpinion() {
		return nil
	}
	answered, err := c.Read.Case(ctx, record.CaseKey(child.District, child.ID))
	if err != nil {
		return err
	}
	answered.Private = answer.private
	doc.AnswerValues, doc.AnswerReason = answered.Answer(func(field string) bool {
		return isPartOfAnswer(answered.Machine, field) && !isReturnedAsPersonal(parent.Machine, child, field)
	})
	return nil
}

// isReturnedAsPersonal reports whether child copies field into a personal field of its parent, which runs m. The parent
// must then show only that copy, or an erasure there would have no effect.
func isReturnedAsPersonal(m *procedure.Machine, child *casefile.Child, field string) bool {
	return slices.ContainsFunc(child.Declaration(m).Returns, func(pair procedure.Pair) bool {
		return pair.From == field && m.Field(pair.To).Personal
	})
}

// mayOpenAnswer reports whether the caller may read what another office gave as its answer to a request. It returns
// false until child has been answered, and if child does a step of the parent, whose answer the parent itself holds.
//
// The answer is for staff who may read the parent case's personal data. Applicants may not read it. Nor may an external
// program, unless it acts for an officer.
func (c reader) mayOpenAnswer(parent *presenter.Case, child *casefile.Child) bool {
	isOfOffice := parent.IsReadable && !c.Who.IsOutsider() && !c.Applicant.IsSet()
	return !child.IsSteps && isAnswer(child.Outcome) && isOfOffice
}

// isAnswer reports whether a request for an opinion ended with an answer. Done means that the office agreed, and
// Refused that it objected.
func isAnswer(outcome procedure.Outcome) bool {
	return outcome == procedure.Done || outcome == procedure.Refused
}

// opinionAnsweredIn returns the child case in which another office gave an opinion, given the parent's journal entry
// that recorded the answer. entry is that entry's sequence number as text, such as the "5" in the file name "report@5".
//
// The result is nil if that entry records no opinion, or if the caller may not open the opinion's files.
func (c reader) opinionAnsweredIn(parent *presenter.Case, entry string) *casefile.Child {
	for i := range parent.File.Children {
		child := &parent.File.Children[i]
		if strconv.FormatInt(child.EndedSeq, 10) == entry && c.mayOpenAnswer(parent, child) {
			return child
		}
	}
	return nil
}

// openAnswerFile opens a file that another office attached when it gave its opinion on a case. The office answers in a
// child case, which the caller passes in. For a document named "report", fileRef is "report" for the first file and
// "report.2" for the second.
func (c reader) openAnswerFile(
	ctx context.Context, child *casefile.Child, fileRef string,
) (*upload.AttachmentFile, error) {
	if !c.Answers(ctx, child.District) {
		return nil, errs.New(errs.ErrUnavailable, "the district that keeps this answer cannot be reached; try again later")
	}
	answer, err := c.writtenAnswer(ctx, child)
	if err != nil {
		return nil, err
	}
	return c.openDocumentFile(ctx, answer, fileRef)
}

// writtenAnswer loads the documents that another office attached to its answer in child, including any later
// corrections, and the child's personal data. The result is the zero documentSet in these cases:
//
//   - The office has withdrawn its answer, even if the parent case has not yet recorded that.
//   - The applicant takes part in the child, so that its result is no answer to an office.
//   - The child has a confidential procedure of its own, and the caller has no access to it.
func (c reader) writtenAnswer(ctx context.Context, child *casefile.Child) (documentSet, error) {
	key := record.CaseKey(child.District, child.ID)
	opinion, err := c.LoadCase(ctx, key)
	if err != nil {
		return documentSet{}, err
	}
	if !isAnswer(opinion.Outcome) || presenter.InvolvesApplicant(opinion.Machine) {
		return documentSet{}, nil
	}
	if opinion.Machine.Confidential && !opinion.Machine.IsOpinion() {
		mayRead, err := c.Rights.MayRead(ctx, opinion.Machine, opinion.Case)
		if err != nil || !mayRead {
			return documentSet{}, err
		}
	}

	answer := documentSet{owner: opinion}
	for _, document := range opinion.Documents {
		if isPartOfAnswer(opinion.Machine, document.Name) {
			answer.documents = append(answer.documents, document)
		}
	}
	if len(answer.documents) == 0 && opinion.Machine.IsOpinion() {
		return answer, nil
	}

	answer.private, err = store.PrivateOf(ctx, c.Store, key.District, key.Case)
	return answer, errmap.Wrap(err)
}

// isPartOfAnswer reports whether the named document or field is needed or issued by a transition that ends a case of m
// with an answer. That leaves out what the asker sent with the opening, and the office's own working papers.
func isPartOfAnswer(m *procedure.Machine, name string) bool {
	gives := func(needs []procedure.Need, issues []procedure.IssuedDocument) bool {
		return procedure.HasNeed(needs, name) || slices.Contains(issues, procedure.IssuedDocument(name))
	}
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			for _, branch := range transition.Branches {
				answers := branch.To != "" && isAnswer(m.State(branch.To).Outcome)
				if answers && (gives(transition.Needs, transition.Issues) || gives(branch.Needs, branch.Issues)) {
					return true
				}
			}
		}
	}
	return false
}

// addInheritedOpinions adds to doc the objections and conditions that have followed the application here from its
// earlier cases. An objection matters only until the decision, but a condition is part of the result.
func (c reader) addInheritedOpinions(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) {
	for _, objection := range described.File.Objections() {
		if doc.Ended == nil && doc.Decided == nil && described.File.Child(objection.ID) == nil {
			district, earlier := c.TitleOf(ctx, objection.District).In(c.Lang), c.caseThatAsked(ctx, described, objection)
			doc.EarlierObjections = append(doc.EarlierObjections, described.InheritedObjection(objection, district, earlier))
		}
	}
	for _, condition := range described.File.Conditions() {
		if described.File.Child(condition.ID) == nil {
			district, earlier := c.TitleOf(ctx, condition.District).In(c.Lang), c.caseThatAsked(ctx, described, condition)
			doc.EarlierConditions = append(doc.EarlierConditions, described.InheritedCondition(condition, district, earlier))
		}
	}
}

// caseThatAsked reads the earlier case on which an office gave opinion. Whoever decides the application must know the
// office's reason, so it is loaded for the staff who may read the later case, unless that is confidential. The result
// is nil if the earlier case cannot be read, because an outage must not make the later case unreadable.
func (c reader) caseThatAsked(ctx context.Context, later *presenter.Case, opinion journal.Opinion) *presenter.Case {
	if !c.Answers(ctx, opinion.District) {
		return nil
	}
	answer, err := c.LoadCase(ctx, record.CaseKey(opinion.District, opinion.ID))
	if err != nil || !c.Answers(ctx, answer.Parent.District) {
		return nil
	}
	key := record.CaseKey(answer.Parent.District, answer.Parent.Case)
	earlier, err := c.Read.Case(ctx, key)
	if err != nil || earlier.File.Child(opinion.ID) == nil {
		return nil
	}

	if later.IsReadable && !earlier.Machine.Confidential && !c.Who.IsOutsider() && !c.Applicant.IsSet() {
		earlier.Private, _ = store.PrivateOf(ctx, c.Store, key.District, key.Case) // without it, only the reason is missing
	}
	return earlier
}
