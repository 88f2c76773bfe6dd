package query

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// This file adds the parent, the children and the followers of a case to its details.

// askingOffice returns the display name of the office that requested a child case. This is the unit to which the parent
// case was assigned when it made the request. If the parent's district is another district or is unreachable, the
// district's name is returned instead.
//
// The result is "" if the case has no parent, or if the request cannot be found in the parent's journal.
func (c reader) askingOffice(ctx context.Context, described *presenter.Case) (string, error) {
	parent := described.File.Parent
	switch {
	case parent.Case == "":
		return "", nil
	case !c.Answers(ctx, parent.District): // an outage there must not make the child unreadable
		return c.Districts.LastTitle(parent.District).In(described.Lang), nil
	case parent.District != described.File.District: // UnitTitle does not know other districts' units
		return c.Districts.DistrictTitle(ctx, parent.District).In(described.Lang), nil
	}

	// The name is only a label, so do not fail the child's response if the parent's journal is damaged or lost.
	journal, err := c.Node.Cases.ReadJournal(ctx, record.CaseKey(parent.District, parent.Case))
	if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrNotFound) {
		return "", nil
	}
	if err != nil {
		return "", errmap.Wrap(err)
	}

	if child := journal.Case.Child(described.File.ID); child != nil {
		return described.UnitTitle(journal.Entries[child.Requested-1].Assignee.Unit), nil
	}
	return "", nil
}

// answerOfEarlierRound returns an office's earlier objection or condition, as a reminder when the office is asked for
// its opinion on the case again. Each request for an opinion is a child case, and described is the new request.
//
// The result describes the earlier request, and reveals nothing else about the parent case. It is nil unless the same
// office gave that answer, and it still stands.
func (c reader) answerOfEarlierRound(ctx context.Context, described *presenter.Case) (*view.Child, error) {
	// The reminder is for an officer who is about to answer, so an ended request does not need it. It is only advice,
	// so return nil and no error if a related case is unreachable, missing or damaged.
	ref := described.File.Parent
	if ref.Case == "" || described.File.Ended() || !c.Answers(ctx, ref.District) {
		return nil, nil
	}

	parent, err := c.LoadCase(ctx, record.CaseKey(ref.District, ref.Case))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	answer := described.EarlierAnswer(parent.Case)
	if answer == nil {
		return nil, nil
	}
	earlier, err := c.LoadCase(ctx, record.CaseKey(answer.District, answer.ID))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	var words string
	// An item may have changed beyond recognition, or be gone, so the office needs its own words to go by.
	if (answer.Outcome == procedure.Done || answer.Item() > 0) && described.IsReadable {
		agreed, err := c.Read.Case(ctx, record.CaseKey(answer.District, answer.ID))
		if err != nil {
			return nil, err
		}
		if err := c.Read.AddPrivate(ctx, agreed); err != nil {
			return nil, err
		}
		_, words = agreed.Answer(func(string) bool { return false })
	}
	return new(described.OwnAnswer(parent.Case, answer, earlier.Number, words)), nil
}

// addParentAndChildren adds a case's child cases to doc. If the case is itself a child, it also adds who requested the
// case and what they asked. It marks the parent and each child with whether the caller may see that case.
func (c reader) addParentAndChildren(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) (err error) {
	doc.AskingOffice, err = c.askingOffice(ctx, described)
	if err != nil {
		return err
	}
	question, whyNot, err := c.question(ctx, described)
	if err != nil {
		return err
	}
	doc.Question = question
	doc.QuestionNote = whyNot.In(described.Lang)

	c.addInheritedOpinions(ctx, doc, described)
	switch earlier, err := c.answerOfEarlierRound(ctx, described); {
	case err != nil:
		return err
	case earlier != nil && earlier.ObjectionStands:
		doc.EarlierObjections = append(doc.EarlierObjections, *earlier)
	case earlier != nil:
		doc.EarlierConditions = append(doc.EarlierConditions, *earlier)
	}

	// Treat a parent in an unreachable district as not visible.
	if parent := described.File.Parent; parent.Case != "" && c.Answers(ctx, parent.District) {
		doc.IsParentVisible, err = c.isVisible(ctx, described, record.CaseKey(parent.District, parent.Case))
		if err != nil {
			return err
		}
	}
	doc.ParentKey, err = c.visibleParentKey(ctx, described)
	if err != nil {
		return err
	}

	for i := range described.File.Children {
		child := described.Child(i)
		described.Derive(presenter.PartBreakdown, func() { child.Breakdown = described.ChildBreakdown(child.ID) })
		if err := c.completeChild(ctx, &child, described); err != nil {
			return err
		}
		if err := c.addAnswer(ctx, &child, described, &described.File.Children[i]); err != nil {
			return err
		}
		doc.Children = append(doc.Children, child)
	}
	return nil
}

// visibleParentKey returns the key of the application for which a child case was opened. It returns "" if there is no
// such key, if the caller may not see the parent case, or if the parent's district is unreachable.
func (c reader) visibleParentKey(ctx context.Context, child *presenter.Case) (string, error) {
	parent := child.File.Parent
	if parent.Case == "" || !c.Answers(ctx, parent.District) {
		return "", nil
	}
	reach, err := c.Rights.Reach(ctx, auth.OpCaseShow, parent.District)
	if err != nil {
		return "", err
	}
	if reach == auth.ReachNothing {
		return "", nil
	}

	key, err := c.ParentKey(ctx, child.File)
	if err != nil {
		return "", err
	}
	if key == "" {
		return "", nil
	}

	// A service, or another district's desk, sees only some of the district's cases.
	isHidden, err := c.Rights.HidesMention(ctx, record.CaseKey(parent.District, parent.Case))
	if err != nil {
		return "", err
	}
	if isHidden {
		return "", nil
	}
	return key, nil
}

// completeChild fills in the details of a child case that cannot be derived from its parent's journal. Examples are the
// child's current due date, and whether the caller may see the child.
func (c reader) completeChild(ctx context.Context, child *view.Child, parent *presenter.Case) (err error) {
	isOfChild := func(part presenter.Part) bool { return part.Child == child.ID }
	child.AwaitsApplicant = slices.ContainsFunc(parent.Parts, isOfChild)

	// An outage in the child's district must not prevent showing the parent.
	if !c.Answers(ctx, child.District) {
		child.DistrictTitle = c.Districts.LastTitle(child.District).In(parent.Lang)
		return nil
	}
	child.DistrictTitle = c.Districts.DistrictTitle(ctx, child.District).In(parent.Lang)

	key := record.CaseKey(child.District, child.ID)
	child.IsVisible, err = c.isVisible(ctx, parent, key)
	if err != nil {
		return err
	}

	// addVacancy checks whether anybody can work on the child. That explains why the parent is kept waiting, so it
	// matters only while the child is open.
	if isOpen := child.Outcome == ""; isOpen {
		if err := c.addVacancy(ctx, child, key); err != nil {
			return err
		}
	}
	// child.Number was predicted from the parent's journal, and can be wrong after a database restore. So read the
	// stored number if the parent's district was ever restored (each restore adds an epoch).
	if wasRestored := len(parent.ConfigLog.Epochs()) > 0; wasRestored {
		return c.addStoredNumber(ctx, child, key)
	}
	return nil
}

// isVisible reports whether the caller may see the parent or a child of a case that is being shown. relative identifies
// that parent or child.
func (c reader) isVisible(ctx context.Context, described *presenter.Case, relative store.Key) (bool, error) {
	reach, err := c.Rights.Reach(ctx, auth.OpCaseShow, relative.District)
	if err != nil {
		return false, err
	}
	if reach == auth.ReachNothing {
		return false, nil
	}

	// Assume that the relative of an ordinary case is not confidential either, which avoids reading the relative.
	if !described.Machine.Confidential {
		return true, nil
	}
	isHidden, err := c.Rights.HidesMention(ctx, relative)
	if err != nil {
		return false, err
	}
	return !isHidden, nil
}

// addStoredNumber sets doc.Number to the number that the database holds for a child case. It does nothing if the child
// does not exist yet.
//
// A child's number is normally predicted from its parent's journal. That prediction can be wrong if the database was
// restored between the parent's request and the opening of the child.
func (c reader) addStoredNumber(ctx context.Context, doc *view.Child, key store.Key) error {
	rows, err := c.Node.Cases.Rows(ctx, []store.Key{key})
	if err != nil {
		return errmap.Wrap(err)
	}
	if number := rows[0].Number; number.Count > 0 {
		doc.Number = number.String()
	}
	return nil
}

// addVacancy updates the description of an open child case with facts from the child's own journal. It sets doc.Vacant
// if nobody can work on the child, because it has not been opened yet or no officer is eligible for its step. It also
// sets doc.Due from the child's timer.
func (c reader) addVacancy(ctx context.Context, doc *view.Child, key store.Key) error {
	child, err := c.LoadCase(ctx, key)
	if errors.Is(err, errs.ErrNotFound) { // requested by the parent, but not opened yet
		doc.Vacant = true
		doc.IsDeferred = true
		return nil
	}
	if errors.Is(err, store.ErrCorrupt) { // a damaged child must not make the parent unreadable
		return nil
	}
	if err != nil {
		return err
	}
	if child.Ended() { // the parent has not recorded the end yet
		return nil
	}

	state, err := c.Districts.ConfigLog(ctx, key.District)
	if err != nil {
		return err
	}

	// doc.Due holds the date that the parent expects. The child has its own calendar and pauses, so use its timer's
	// date instead. Clear doc.Due if that timer has no date, as can happen during a pause.
	if timer := child.ResultTimer(); timer != nil {
		doc.Due = nil
		doc.LastDay = nil
		if !timer.Due.IsZero() {
			doc.Due = &timer.Due
			doc.LastDay = new(state.LatestCalendar().DueDate(timer.Due))
		}
	}

	doc.Vacant = len(child.EligibleOfficers(state.Timeline.Latest())) == 0
	return nil
}

// addFollowers adds links to related cases to a case's response. A case "follows" an earlier one if it corrects,
// repeats or appeals it. addFollowers sets:
//
//   - doc.Followers, the IDs of the cases that follow this one;
//   - doc.Numbers, the case numbers for the IDs in doc.Followers and doc.Follows.
//
// It searches the case's district and any districts merged with it. Cases that are hidden from the caller are omitted.
func (c reader) addFollowers(ctx context.Context, doc *view.CaseDetail, key store.Key) error {
	logs, err := c.Districts.LineageLogs(ctx, key.District)
	if err != nil {
		return err
	}

	var related []store.Key
	for _, log := range logs {
		keyInLog := func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} }
		followers, err := c.Store.Followers(ctx, log, key.Case)
		if err != nil {
			return errmap.Wrap(err)
		}
		followers, err = authz.WithoutHidden(ctx, &c.Rights, followers, keyInLog)
		if err != nil {
			return errmap.Wrap(err)
		}

		for _, id := range followers {
			doc.Followers = append(doc.Followers, id.String())
			related = append(related, keyInLog(&id))
		}

		// The followed case's district is unknown, so try each district. Numbers ignores keys that do not exist.
		if doc.Follows != nil {
			related = append(related, record.CaseKey(log, *doc.Follows))
		}
	}

	// The followed case may also be hidden from the caller.
	related, err = authz.WithoutHidden(ctx, &c.Rights, related, func(k *store.Key) store.Key { return *k })
	if err != nil {
		return errmap.Wrap(err)
	}
	doc.Numbers, err = c.Numbers(ctx, related)
	if err != nil {
		return err
	}

	// EarlierObjections names the offices that objected to the followed case. Clear it if that case is missing or
	// hidden from the caller.
	if doc.Follows != nil && doc.Numbers[*doc.Follows] == "" {
		doc.EarlierObjections, doc.EarlierConditions = []view.Child{}, nil
	}
	return nil
}
