package query

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/command"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Case returns the full details of one case, limited to what the caller may read. The ref parameter is the case's id,
// number or key.
func Case(ctx context.Context, scope snapshot.Scope, ref string) (doc view.CaseDetail, err error) {
	ctx, call, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Query)
	if err != nil {
		return view.CaseDetail{}, err
	}
	key, err := call.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return view.CaseDetail{}, err
	}

	doc, err = call.caseDetail(ctx, key)
	if err != nil {
		// If the case is damaged, add its number to the error, provided that the caller may know the number.
		return view.CaseDetail{}, call.Rights.NameDamaged(ctx, err)
	}

	doc.AsOf, err = call.Read.AsOf(ctx, key.District)
	if err != nil {
		return view.CaseDetail{}, err
	}
	return doc, nil
}

// caseDetail loads a case and builds the full response for [Case], including the actions that the caller can take next.
// Check that the caller may see the case before calling it.
func (c reader) caseDetail(ctx context.Context, key store.Key) (doc view.CaseDetail, err error) {
	described, err := c.Read.Case(ctx, key)
	if err != nil {
		return doc, err
	}
	if err := c.Read.AddPrivate(ctx, described); err != nil {
		return doc, err
	}

	if err := c.Read.AddParts(ctx, described); err != nil {
		return doc, err
	}
	if err := c.Read.AddOthers(ctx, described); err != nil {
		return doc, err
	}
	described.EarlierCases = c.readChain(ctx, described.File)
	described.Places = c.placeTitles(ctx, described)
	doc, err = described.Detail()
	if err != nil { // a due date could not be computed from the calendar
		return doc, errs.Invalid(err)
	}

	doc.Next, err = command.NextTransitions(ctx, c.Call, described)
	if err != nil {
		return doc, err
	}
	if err := c.Districts.AddDistrictChoices(ctx, key.District, described.Machine, described.Lang, doc.Next); err != nil {
		return doc, err
	}
	if err := c.Districts.AddTransferChoices(ctx, described.File, described.Lang, doc.Next); err != nil {
		return doc, err
	}
	// A ruling is a head's decision to excuse a delay or to blame a unit for it. Show the possible rulings in the time
	// breakdown only if the caller may make a ruling now.
	if slices.ContainsFunc(doc.Next, isPossibleRuling) {
		described.OfferRulings(doc.Breakdown, c.Who.Actor())
	}
	doc.Documents, err = c.documents(ctx, described)
	if err != nil {
		return doc, err
	}

	err = c.addOfficeDetail(ctx, &doc, described, key)
	return doc, err
}

// placeTitles returns the display names of the districts that are chosen in a case's fields, keyed by district id. For
// a district that is unreachable, it uses the last known name.
func (c reader) placeTitles(ctx context.Context, described *presenter.Case) map[string]i18n.Text {
	titles := map[string]i18n.Text{}
	for name, value := range described.Values() {
		field := described.Machine.Field(name)
		if field == nil || field.Type != procedure.District {
			continue
		}

		switch {
		case value == procedure.OtherDistrict:
			titles[value] = i18n.T("Somewhere else")
		case c.Answers(ctx, value):
			titles[value] = c.Districts.DistrictTitle(ctx, value)
		default:
			titles[value] = c.Districts.LastTitle(value)
		}
	}
	return titles
}

// addOfficeDetail completes the response for [Case] with the applicant's contact details, the delivery status of
// notifications, and the related cases. It also removes any details about staff that the caller may not see.
func (c reader) addOfficeDetail(
	ctx context.Context, doc *view.CaseDetail, described *presenter.Case, key store.Key,
) (err error) {
	doc.Applicant, doc.Phone, err = c.nameAndContact(ctx, described)
	if err != nil {
		return err
	}

	// If the applicant still has to supply documents, report any circular requirement that may make one impossible to
	// obtain. For example, procedure A needs the result of B, and B needs the result of A.
	awaitsDocuments := len(described.Lacks()) > 0 && !described.File.Ended()
	if awaitsDocuments {
		cycles, err := c.Districts.FindCycles(ctx, described.Organisation(), described.Machine)
		if err != nil {
			return err
		}
		doc.Cycles = described.Lacking(cycles)
	}

	doc.ApplicantNotification, err = c.Hooks.NotificationStatus(ctx, described)
	if err != nil {
		return err
	}
	doc.EventRejected, err = c.rejectedSince(ctx, key)
	if err != nil {
		return err
	}

	if err := c.addParentAndChildren(ctx, doc, described); err != nil {
		return err
	}

	// Call hideStaffing after addParentAndChildren, because it also removes details from the children.
	if err := c.hideStaffing(ctx, doc, described); err != nil {
		return err
	}
	c.addChain(ctx, doc, described.File)
	doc.Caveat = c.withEarlierPayment(ctx, doc.Caveat, described)
	for i := range slices.Backward(described.Entries) {
		if entry := &described.Entries[i]; entry.Kind == journal.Erased {
			doc.CopiesAt = c.districtsWithCopies(ctx, described.File, entry)
			break
		}
	}
	return c.addFollowers(ctx, doc, key)
}

// nameAndContact returns the name and telephone number of a case's applicant. The case's personal values must already
// be loaded. If a child case lacks the name or number, it is taken from the parent case. That happens only if both
// cases are in the same district and the caller may read the personal data of both.
func (c reader) nameAndContact(ctx context.Context, described *presenter.Case) (name, contact string, err error) {
	name = described.Applicant()
	contact = described.Values()[procedure.Phone]

	// A child case, such as a request for an opinion, often has no applicant details, but its officer may need to
	// contact the applicant. Staying within one district also avoids depending on another database.
	ref := described.File.Parent
	hasBoth := name != "" && contact != ""
	hasLocalParent := ref.District == described.File.District // false if there is no parent
	if hasBoth || !hasLocalParent || !described.IsReadable {
		return name, contact, nil
	}

	parent, err := c.Read.Case(ctx, record.CaseKey(ref.District, ref.Case))
	if errors.Is(err, store.ErrCorrupt) { // a damaged parent must not block work on the child
		return name, contact, nil
	}
	if err != nil {
		return "", "", err
	}
	if err := c.Read.AddPrivate(ctx, parent); err != nil {
		return "", "", err
	}

	// A child with its own name field may concern another person than its parent does. Keep the child's name, and use
	// the parent's number only if the names are equal.
	if described.ApplicantField() == "" {
		name = parent.Applicant()
	}
	if name == parent.Applicant() {
		contact = cmp.Or(contact, parent.Values()[procedure.Phone])
	}
	return name, contact, nil
}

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

	for i := range journal.Entries {
		entry := &journal.Entries[i]
		for _, request := range entry.ChildRequests {
			if request.ID == described.File.ID {
				return described.UnitTitle(entry.Assignee.Unit), nil
			}
		}
	}
	return "", nil
}

// objectionOfEarlierRound returns an office's earlier objection to a case, as a reminder when the office is asked for
// its opinion on that case again. Each request for an opinion is a child case, and described is the new request.
//
// The result describes the earlier request, and reveals nothing else about the parent case. It is nil unless the same
// office objected and its objection still stands.
func (c reader) objectionOfEarlierRound(ctx context.Context, described *presenter.Case) (*view.Child, error) {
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

	objection := described.EarlierObjection(parent.Case)
	if objection == nil {
		return nil, nil
	}
	earlier, err := c.LoadCase(ctx, record.CaseKey(objection.District, objection.ID))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	return new(described.OwnObjection(objection, earlier.Number)), nil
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

	objection, err := c.objectionOfEarlierRound(ctx, described)
	if err != nil {
		return err
	}
	if objection != nil {
		doc.EarlierObjections = append(doc.EarlierObjections, *objection)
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
		child.Breakdown = described.ChildBreakdown(child.ID)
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
		doc.EarlierObjections = []view.Child{}
	}
	return nil
}

// Deadlines returns the due dates of a case, each with an explanation of how it was calculated. timer selects one timer
// by name or title. If it is "", the result has all active timers and, for a resolved or ended case, the last run of
// each timer.
func Deadlines(ctx context.Context, scope snapshot.Scope, ref, timer string) (doc view.CaseDues, err error) {
	ctx, call, err := begin(ctx, scope.WithDesks(), apicall.Query)
	if err != nil {
		return doc, err
	}
	described, err := call.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return doc, err
	}

	if timer != "" {
		timer, err = findTimerName(described.Machine, timer)
		if err != nil {
			return doc, err
		}
	}

	doc.Case = described.Summary()
	doc.Dues, err = described.Dues(timer)
	if err != nil { // the calendar could not compute a due date
		return doc, errs.Invalid(err)
	}
	if timer != "" && len(doc.Dues) == 0 {
		return doc, errs.New(errs.ErrNotFound, "timer “%s” has never run in this case", timer).About(errs.NounTimer)
	}

	doc.AsOf, err = call.Read.AsOf(ctx, doc.District)
	return doc, err
}

// findTimerName converts a timer's name or title, as typed by a user, to the timer's name. The choices are the timers
// that the procedure declares, and the built-in timer of the current step.
func findTimerName(m *procedure.Machine, typed string) (string, error) {
	var known namematch.Candidates
	known.Add(sla.StepTimer, false, i18n.T("Step time limit"))
	for i := range m.Timers {
		known.Add(m.Timers[i].Name, false, m.Timers[i].Title)
	}
	return known.Find(errs.NounTimer, typed)
}

// Journal iterates over a case's journal entries in order. ref is the case's id, number or key. afterSeq is the
// sequence number after which to start; pass 0 for the whole journal.
func Journal(ctx context.Context, scope snapshot.Scope, ref string, afterSeq int64) iter.Seq2[journal.Entry, error] {
	return func(yield func(journal.Entry, error) bool) {
		ctx, call, err := begin(ctx, scope, apicall.Query)
		if err != nil {
			yield(journal.Entry{}, err)
			return
		}
		key, err := call.Find.Case(ctx, ref, auth.OpCaseShow)
		if err != nil {
			yield(journal.Entry{}, err)
			return
		}

		// Include the entries of timers that are due but have not fired yet, so that the result is the same whether or
		// not background work has caught up.
		if err := call.ProjectCases(ctx, key); err != nil {
			yield(journal.Entry{}, err)
			return
		}
		call.Journal(ctx, key, afterSeq)(yield)
	}
}

// rejectedSince returns the time at which a subscriber, such as a webhook, permanently rejected an event about a case.
// It is used to show a warning with the case. Only rejections within [subscription.DeadLetterAge] are considered, and
// the earliest is returned. The result is nil if there is no such rejection.
func (c reader) rejectedSince(ctx context.Context, key store.Key) (*time.Time, error) {
	// List the subscriptions that have rejected an event about any case in the district.
	rejecters, err := kv.Rejecter.Items(ctx, c.Store, key.District)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	var since *time.Time
	for _, rejecter := range rejecters {
		wanted := subscription.DeadLetter{Subscription: rejecter.Name, Case: key.Case}
		letter, found, err := kv.Get[subscription.DeadLetter](ctx, c.Store, kv.DeadLetter, key.District, wanted.Name())
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if !found {
			continue
		}

		// The age is negative if the query is about a time before the rejection. Ignore old rejections too, because a
		// rejection may be intentional, and the warning would otherwise never go away.
		age := c.At.Sub(letter.Since)
		if age < 0 || age >= subscription.DeadLetterAge {
			continue
		}
		if since == nil || letter.Since.Before(*since) {
			since = &letter.Since
		}
	}
	return since, nil
}
