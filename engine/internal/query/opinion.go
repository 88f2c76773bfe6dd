package query

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/upload"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The officers of an opinion and those of the asking case may have no right to each other's case. This file reads two
// things across that wall: the question, and the files of the answer. Neither is copied, so an erasure where it was
// written removes it from both sides.

var (
	textQuestionUnreachable = i18n.T("The request cannot be shown, because the district that sent it cannot be reached. Try again later.")
	textQuestionLost        = i18n.T("The request's question cannot be read from the parent case. Contact the office that sent the request.")
	textQuestionPersonal    = i18n.T("The question is shown only to those who may read the documents of this request.")
	textQuestionErased      = i18n.T("The request's question was erased from the parent case.")
)

// question returns the question of a request for an opinion, or else why it cannot be shown. Both are zero for any
// other case, and if no question was put.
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

	asking := askingEntry(journal.Entries, request.File)
	switch {
	case asking == nil: // a restore has lost it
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

// askingEntry returns the entry of a parent's journal that asked for a request, or nil. If the engine has only sent an
// earlier request elsewhere, because a district declined it or its field was corrected, the earlier entry counts.
func askingEntry(entries []journal.Entry, request *casefile.Case) *journal.Entry {
	byName := map[string]*journal.Entry{}
	for i := range entries {
		entry := &entries[i]
		isSentAgain := entry.Kind == journal.ChildEnded || (entry.Event == journal.EventRequestAsk && !entry.ByOfficer())

		for _, made := range entry.ChildRequests {
			if !isSentAgain || byName[made.Name] == nil {
				byName[made.Name] = entry
			}
			// After a restore, the same id may have been given to a request to another district.
			if made.ID == request.ID && made.District == request.District {
				return byName[made.Name]
			}
		}
	}
	return nil
}

// putsQuestion reports whether an entry that asks for an opinion has a reason which an officer wrote for the asked
// office. Before rules edition 6, no form said that another office would read it.
func putsQuestion(entry *journal.Entry) bool {
	return entry.Rules >= 6 && entry.ByOfficer() && !entry.Reason.IsZero()
}

// answerFiles lists the files with which a child has answered, if it is an opinion and the caller may open them.
func (c reader) answerFiles(
	ctx context.Context, parent *presenter.Case, child *casefile.Child,
) (listed []view.CaseFile, err error) {
	if !c.mayOpenAnswer(parent, child) || !c.Answers(ctx, child.District) {
		return nil, nil
	}
	answer, err := c.writtenAnswer(ctx, child)
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) { // the parent must stay readable
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	for _, document := range answer.documents {
		files, _, _ := record.DecodeFiles(record.Find(answer.private, document.Commitment))
		for i, file := range files {
			ref := presenter.FileRef(document.Name, i) + "@" + strconv.FormatInt(child.EndedSeq, 10)
			shown, err := c.describeFile(ctx, file, ref, parent.IsReadable)
			if err != nil {
				return nil, err
			}
			listed = append(listed, shown)
		}
	}
	return listed, nil
}

// mayOpenAnswer reports whether a child is an opinion that has ended, and the caller may open the files of its answer.
// A service that acts for no officer is concerned only with the documents of the case itself.
func (c reader) mayOpenAnswer(parent *presenter.Case, child *casefile.Child) bool {
	_, request := procedure.SplitRequest(child.Procedure)
	isOpinion := request != "" && !child.IsSteps
	isOfOffice := parent.IsReadable && !c.Who.IsOutsider() && !c.Applicant.IsSet()
	return isOpinion && isAnswer(child.Outcome) && isOfOffice
}

// isAnswer reports whether an opinion with an outcome has agreed or objected.
func isAnswer(outcome procedure.Outcome) bool {
	return outcome == procedure.Done || outcome == procedure.Refused
}

// opinionAnsweredIn returns the opinion whose answer an entry has recorded, if the caller may open its files, or nil.
// entry is the sequence number, as the caller wrote it.
func (c reader) opinionAnsweredIn(parent *presenter.Case, entry string) *casefile.Child {
	for i := range parent.File.Children {
		child := &parent.File.Children[i]
		if strconv.FormatInt(child.EndedSeq, 10) == entry && c.mayOpenAnswer(parent, child) {
			return child
		}
	}
	return nil
}

// openAnswerFile opens the file of an opinion's answer that fileRef names.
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

// writtenAnswer returns the documents that an opinion's office has answered with, as last corrected. There are none if
// it has withdrawn its answer, which the parent may not have heard yet.
func (c reader) writtenAnswer(ctx context.Context, child *casefile.Child) (documentSet, error) {
	key := record.CaseKey(child.District, child.ID)
	opinion, err := c.LoadCase(ctx, key)
	if err != nil {
		return documentSet{}, err
	}

	answer := documentSet{owner: opinion}
	for _, document := range opinion.Documents {
		if isAnswer(opinion.Outcome) && isTakenByTransition(opinion.Machine, document.Name) {
			answer.documents = append(answer.documents, document)
		}
	}
	if len(answer.documents) == 0 {
		return answer, nil
	}

	answer.private, err = store.PrivateOf(ctx, c.Store, key.District, key.Case)
	return answer, errmap.Wrap(err)
}

// isTakenByTransition reports whether a move after the opening takes a document. In an opinion, only the answers do.
func isTakenByTransition(m *procedure.Machine, document string) bool {
	for _, state := range m.States {
		for _, transition := range state.Transitions {
			if slices.ContainsFunc(transition.Needs, func(need procedure.Need) bool { return need.Name == document }) {
				return true
			}
		}
	}
	return false
}
