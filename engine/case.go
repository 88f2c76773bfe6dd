package engine

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Case returns everything about a case: its holder, duty and due date, what the caller can do next,
// its values, documents, related cases, findings and journal. It reads the case's row once and its
// journal once. An external case has the lines of its lists instead of a journal.
//
// For an applicant it returns the summary without officers, the Progress, their own moves, and only the values,
// documents and entries that came from them. They also get the documents of a move that issued the result or a
// refusal.
func (c *Client) Case(ctx context.Context, ref string) (doc view.CaseDetail, err error) {
	ctx, q, err := c.admitOutsiders().admitDesks().begin(ctx, core.CaseQuery)
	if err != nil {
		return doc, err
	}
	found, err := q.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return doc, err
	}
	if found.External != nil {
		doc = found.External.Detail(q.At)
		if doc.IsReadable, err = q.Read.AddExternalApplicant(ctx, &doc.Case, found.External); err == nil {
			doc.Next, err = q.externalOptions(ctx, found.External)
		}
	} else {
		doc, err = q.caseDetail(ctx, found.Key)
	}
	if err != nil {
		return view.CaseDetail{}, err
	}
	doc.AsOf, err = q.Read.AsOf(ctx, found.District)
	if err != nil {
		return view.CaseDetail{}, err
	}
	return doc, nil
}

func (c call) caseDetail(ctx context.Context, k store.Key) (doc view.CaseDetail, err error) {
	d, err := c.Read.Case(ctx, k)
	if err != nil {
		return doc, err
	}
	if err := c.Read.AddPrivate(ctx, d); err != nil {
		return doc, err
	}
	isApplicant := c.Who.IsApplicant()
	addParts := c.Read.AddParts
	if isApplicant {
		addParts = c.addPartsWithWords
	}
	if err := addParts(ctx, d); err != nil {
		return doc, err
	}
	if isApplicant {
		doc = d.ApplicantDetail()
	} else if doc, err = d.Detail(); err != nil {
		return doc, errs.Invalid(err)
	}
	if doc.Next, err = c.commands().nextMoves(ctx, d); err != nil {
		return doc, err
	}
	if doc.Documents, err = c.documents(ctx, d); err != nil {
		return doc, err
	}
	if isApplicant {
		return doc, nil
	}
	if doc.Applicant, doc.Phone, err = c.nameAndContact(ctx, d); err != nil {
		return doc, err
	}
	if len(d.Lacks()) > 0 && !d.File.Ended() {
		cycles, err := c.Districts.FindCycles(ctx, d.Organisation(), d.Machine)
		if err != nil {
			return doc, err
		}
		doc.Cycles = d.Lacking(cycles)
	}
	if doc.ApplicantNotification, err = c.Hooks.Told(ctx, d); err != nil {
		return doc, err
	}
	if doc.EventRejected, err = c.rejectedSince(ctx, k); err != nil {
		return doc, err
	}
	if err := c.addChildren(ctx, &doc, d); err != nil {
		return doc, err
	}
	if err := c.hideStaffing(ctx, &doc); err != nil {
		return doc, err
	}
	return doc, c.addFollowers(ctx, &doc, k)
}

// nameAndContact returns the applicant's name and contact from a case that has its personal values. A child case takes
// those that it lacks from a parent in the same district, if the caller may read both cases.
func (c call) nameAndContact(ctx context.Context, d *presenter.Case) (name, contact string, err error) {
	name, contact = d.Applicant(), d.Values()[procedure.Phone]
	if parent := d.File.Parent; d.IsReadable && parent.District == d.File.District && (name == "" || contact == "") {
		p, err := c.Read.Case(ctx, record.CaseKey(parent.District, parent.Case))
		if err != nil {
			return "", "", err
		}
		if err := c.Read.AddPrivate(ctx, p); err != nil {
			return "", "", err
		}
		if d.ApplicantField() == "" {
			name = p.Applicant()
		}
		if name == p.Applicant() { // else the child is about somebody else
			contact = cmp.Or(contact, p.Values()[procedure.Phone])
		}
	}
	return name, contact, nil
}

// askingOffice returns the title of the unit that held the parent of a case when it requested the case or, if that is in
// another district, of the district. It returns "" if there is no parent, or the parent's journal is corrupt.
func (c call) askingOffice(ctx context.Context, d *presenter.Case) (string, error) {
	parent := d.File.Parent
	switch {
	case parent.Case == "":
		return "", nil
	case !c.Answers(ctx, parent.District):
		return c.Districts.LastTitle(parent.District).In(d.Lang), nil
	case parent.District != d.File.District:
		return c.Districts.DistrictTitle(ctx, parent.District).In(d.Lang), nil
	}
	entries, _, _, err := c.Node.Cases.ReadJournal(ctx, record.CaseKey(parent.District, parent.Case))
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return "", errmap.Wrap(err)
	}
	for i := range entries {
		for _, request := range entries[i].ChildRequests {
			if request.ID == d.File.ID {
				return d.UnitTitle(entries[i].Holder.Unit), nil
			}
		}
	}
	return "", nil
}

// earlierObjection returns [view.CaseDetail.EarlierObjection]. It reveals nothing of the parent but the office's own answer,
// and is "" if either cannot be read.
func (c call) earlierObjection(ctx context.Context, d *presenter.Case) (string, error) {
	ref := d.File.Parent
	if ref.Case == "" || d.File.Ended() || !c.Answers(ctx, ref.District) {
		return "", nil
	}
	parent, err := c.LoadCase(ctx, record.CaseKey(ref.District, ref.Case))
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	objection := d.EarlierObjection(parent.Case)
	if objection == nil {
		return "", nil
	}
	earlier, err := c.LoadCase(ctx, record.CaseKey(objection.District, objection.ID))
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	day := d.Calendar().Zone().FormatDate(d.Calendar().DateOf(objection.EndedAt))
	return i18n.T("This office objected on %s, in request %s. That objection stands, and agreeing now lifts it.", day, earlier.Number).In(d.Lang), nil
}

// addChildren adds the child cases, and says which relatives the caller may see.
func (c call) addChildren(ctx context.Context, doc *view.CaseDetail, d *presenter.Case) (err error) {
	doc.AskingOffice, err = c.askingOffice(ctx, d)
	if err != nil {
		return err
	}
	doc.EarlierObjection, err = c.earlierObjection(ctx, d)
	if err != nil {
		return err
	}
	if parent := d.File.Parent; parent.Case != "" && c.Answers(ctx, parent.District) {
		if doc.IsParentVisible, err = c.isVisible(ctx, d, record.CaseKey(parent.District, parent.Case)); err != nil {
			return err
		}
	}
	for i := range d.File.Children {
		child := d.Child(i)
		child.AwaitsApplicant = slices.ContainsFunc(d.Parts, func(p presenter.Part) bool { return p.Child == child.ID })
		if !c.Answers(ctx, child.District) {
			child.DistrictTitle = c.Districts.LastTitle(child.District).In(d.Lang)
			doc.Children = append(doc.Children, child)
			continue
		}
		child.DistrictTitle = c.Districts.DistrictTitle(ctx, child.District).In(d.Lang)
		k := record.CaseKey(child.District, child.ID)
		if child.IsVisible, err = c.isVisible(ctx, d, k); err == nil && child.Outcome == nil {
			err = c.addVacancy(ctx, &child, k)
		}
		if err == nil && len(d.Register.Epochs()) > 0 {
			err = c.addStoredNumber(ctx, &child, k)
		}
		if err != nil {
			return err
		}
		doc.Children = append(doc.Children, child)
	}
	return nil
}

// isVisible reports whether the caller may see the relative k of a case. Either both are confidential, or neither is.
func (c call) isVisible(ctx context.Context, d *presenter.Case, k store.Key) (bool, error) {
	reach, err := c.Rights.Reach(ctx, auth.OpCaseShow, k.District)
	if err != nil || reach == auth.ReachNothing || !d.Machine.Confidential {
		return reach > auth.ReachNothing, err
	}
	isHidden, err := c.Rights.Hides(ctx, k)
	return !isHidden, err
}

// addStoredNumber gives a child case the number under which it was opened. The parent's journal does not show it if
// a restore came between the request and the opening.
func (c call) addStoredNumber(ctx context.Context, doc *view.Child, k store.Key) error {
	rows, err := c.Node.Cases.Rows(ctx, []store.Key{k})
	if err != nil {
		return errmap.Wrap(err)
	}
	if number := rows[0].Number; number.Count > 0 {
		doc.Number = number.String()
	}
	return nil
}

// addVacancy says whether nobody can take a child case: it has not been opened, or nobody in its unit may work on it.
func (c call) addVacancy(ctx context.Context, doc *view.Child, k store.Key) error {
	child, err := c.LoadCase(ctx, k)
	if errors.Is(err, ErrNotFound) {
		doc.Vacant = true
		doc.IsDeferred = true
		return nil
	}
	if err != nil || child.Ended() {
		return err
	}
	reg, err := c.Districts.Register(ctx, k.District)
	if err != nil {
		return err
	}
	doc.Vacant = len(child.EligibleOfficers(reg.Timeline.Latest())) == 0
	return nil
}

// addFollowers adds the cases that follow a case, and the numbers of those cases and of the case that it follows.
// They may be in any log of the lineage.
func (c call) addFollowers(ctx context.Context, doc *view.CaseDetail, k store.Key) error {
	logs, err := c.Districts.LineageLogs(ctx, k.District)
	if err != nil {
		return err
	}
	var keys []store.Key
	for _, log := range logs {
		ids, err := c.Store.Followers(ctx, log, k.Case)
		if err != nil {
			return errmap.Wrap(err)
		}
		ids, err = authz.WithoutHidden(ctx, &c.Rights, ids, func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} })
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, id := range ids {
			doc.Followers = append(doc.Followers, id.String())
			keys = append(keys, store.Key{District: log, Case: id})
		}
		if doc.Follows != nil {
			keys = append(keys, record.CaseKey(log, *doc.Follows))
		}
	}
	if keys, err = authz.WithoutHidden(ctx, &c.Rights, keys, func(k *store.Key) store.Key { return *k }); err != nil {
		return err
	}
	doc.Numbers, err = c.Numbers(ctx, keys)
	return err
}

// Deadlines returns the due dates of a case, the earliest first, each with a day-by-day proof. clock selects one
// limit by name or title ("visit" for the step). If clock is empty, Deadlines returns all active limits or, for an
// ended case, the last run of each clock.
func (c *Client) Deadlines(ctx context.Context, ref, clock string) (doc view.CaseDues, err error) {
	ctx, q, err := c.admitDesks().begin(ctx, core.CaseQuery)
	if err != nil {
		return doc, err
	}
	d, err := q.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return doc, err
	}
	if clock != "" {
		var known match.Candidates
		known.Add(procedure.VisitClock, false, i18n.T("Step time limit"))
		for i := range d.Machine.Clocks {
			known.Add(d.Machine.Clocks[i].Name, false, d.Machine.Clocks[i].Title)
		}
		if clock, err = known.Find(errs.NounClock, clock); err != nil {
			return doc, err
		}
	}
	doc.Case = d.Summary()
	if doc.Dues, err = d.Dues(clock); err != nil {
		return doc, errs.Invalid(err)
	}
	if clock != "" && len(doc.Dues) == 0 {
		return doc, errs.New(ErrNotFound, "clock «%s» has never run in this case", clock).About(errs.NounClock)
	}
	doc.AsOf, err = q.Read.AsOf(ctx, doc.District)
	return doc, err
}

// Journal yields the entries of a case after a sequence number (0 for all), in order, as they were
// hashed. They hold commitments in place of personal values. It stops at the first error. A desk that took the case
// in for another district cannot read them, because an entry may name another case.
func (c *Client) Journal(ctx context.Context, ref string, after int64) iter.Seq2[casefile.Entry, error] {
	return func(yield func(casefile.Entry, error) bool) {
		ctx, q, err := c.begin(ctx, core.CaseQuery)
		if err != nil {
			yield(casefile.Entry{}, err)
			return
		}
		k, err := q.Find.OwnCase(ctx, ref, auth.OpCaseShow)
		if err != nil {
			yield(casefile.Entry{}, err)
			return
		}
		if err := q.ProjectCase(ctx, k); err != nil {
			yield(casefile.Entry{}, err)
			return
		}
		q.Journal(ctx, k, after)(yield)
	}
}

// rejectedSince returns since when a subscription or a webhook has a dead letter about a case, or nil.
func (c call) rejectedSince(ctx context.Context, k store.Key) (since *time.Time, err error) {
	subscriptions, err := kv.Rejecter.Items(ctx, c.Store, k.District)
	for _, s := range subscriptions {
		wanted := subscription.DeadLetter{Subscription: s.Name, Case: k.Case}
		l, found, err := kv.Get[subscription.DeadLetter](ctx, c.Store, kv.DeadLetter, k.District, wanted.Name())
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if age := c.At.Sub(l.Since); found && 0 <= age && age < subscription.DeadLetterAge && (since == nil || l.Since.Before(*since)) {
			since = &l.Since
		}
	}
	return since, errmap.Wrap(err)
}

// addPartsWithWords is AddParts for the applicant, who is also told what the officers have written for them. It
// reads as the operator, because the applicant has no right to a descendant itself.
func (c call) addPartsWithWords(ctx context.Context, d *presenter.Case) (err error) {
	if len(d.File.Children) == 0 {
		return nil
	}
	q := c.Call
	if !c.IsOperator {
		ctx, q, err = core.Begin(ctx, c.Operator().In(c.Lang), core.CaseQuery)
		if err != nil {
			return err
		}
	}
	if err := q.Read.AddParts(ctx, d); err != nil || d.Machine.Confidential {
		return err
	}
	for _, part := range d.Parts {
		if !part.HasWordsForApplicant() {
			continue
		}
		if err := q.Read.AddPrivate(ctx, part.Case); err != nil {
			return err
		}
	}
	return nil
}
