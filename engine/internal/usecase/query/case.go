package query

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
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
	return call.findDetail(ctx, ref)
}

// CaseForWorker is like [Case], but reads the case from the given store. It leaves the built-in commands out of Next,
// because a worker cannot send them and their forms are costly. For example, a transfer's form lists the districts.
func CaseForWorker(ctx context.Context, scope snapshot.Scope, from store.Store, ref string) (view.CaseDetail, error) {
	ctx, call, err := apicall.BeginOver(ctx, scope.WithOutsiders().WithDesks(), from)
	if err != nil {
		return view.CaseDetail{}, err
	}
	return reader{call}.findDetail(ctx, ref, builtinEvents...)
}

var builtinEvents = journal.BuiltinEvents()

func (c reader) findDetail(ctx context.Context, ref string, omitted ...string) (view.CaseDetail, error) {
	key, err := c.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return view.CaseDetail{}, err
	}

	doc, err := c.caseDetail(ctx, key, omitted)
	if err != nil {
		// If the case is damaged, add its number to the error, provided that the caller may know the number.
		return view.CaseDetail{}, c.Rights.NameDamaged(ctx, err)
	}

	doc.AsOf, err = c.Read.AsOf(ctx, key.District)
	if err != nil {
		return view.CaseDetail{}, err
	}
	return doc, nil
}

// caseDetail loads a case and builds the full response for [Case], including the actions that the caller can take next.
// Check that the caller may see the case before calling it. The built-in commands in omitted are not offered.
func (c reader) caseDetail(ctx context.Context, key store.Key, omitted []string) (doc view.CaseDetail, err error) {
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
	described.Derive(presenter.PartBreakdown, func() { err = c.Read.AddOthers(ctx, described) })
	if err != nil {
		return doc, err
	}
	described.EarlierCases = c.readChain(ctx, described.File)
	described.Places = c.placeTitles(ctx, described)
	if err := ctx.Err(); err != nil { // what follows reads little, but takes long for a long journal
		return doc, errmap.Wrap(err)
	}
	doc = described.Detail()
	doc.Subject = cmp.Or(doc.Subject, c.itemOf(ctx, described))

	described.Derive(presenter.PartActions, func() {
		doc.Next, err = command.NextTransitions(ctx, c.Call, described, omitted...)
	})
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
	if doc.Breakdown != nil && slices.ContainsFunc(doc.Next, isPossibleRuling) {
		described.Derive(presenter.PartBreakdown, func() { described.OfferRulings(doc.Breakdown, c.Who.Actor()) })
	}
	doc.Documents, err = c.documents(ctx, described)
	if err != nil {
		return doc, err
	}

	err = c.addOfficeDetail(ctx, &doc, described, key)
	doc.Missing = described.Missing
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
	if len(described.AwaitedDocuments()) > 0 {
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
	c.addChain(ctx, doc, described)
	c.addEarlierHistories(ctx, doc, described)
	doc.Caveat = c.withEarlierPayment(ctx, doc.Caveat, described)
	if erasure := described.History.LastErasure(); erasure != nil {
		doc.CopiesAt = c.districtsWithCopies(ctx, described.File, erasure)
	}
	return c.addFollowers(ctx, doc, key)
}

// nameAndContact returns the name and telephone number of a case's applicant. The case's personal values must already
// be loaded. If a child case lacks the name or number, it is taken from the parent case. That happens only if both
// cases are in the same district and the caller may read the personal data of both, or for [reader.nameInOpinion].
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
	if !parent.IsReadable && described.ApplicantField() == "" {
		name, err = c.nameInOpinion(ctx, described, parent)
		return name, contact, err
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
