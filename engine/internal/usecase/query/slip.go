package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/listing"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/command"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// SlipQuery selects the printed form that [Slip] fills in. Kind is the kind of form. Case identifies the case, and
// Entry is the journal entry that issued the form, or 0 for the latest. Event and Input ask for a draft instead.
//
// The other fields apply only to the logbook, which lists the cases received in a period. From is the period's first
// day, and Until is the day after its last. After and Limit select a page. OnlyFees omits the cases, and
// TakenBy narrows the book of fees to one officer.
//
// The fields must match those of engine.SlipQuery, which is converted to this type.
type SlipQuery struct {
	Kind        view.SlipKind
	Case        string
	Entry       int64
	Event       string
	Input       map[string]any
	From, Until calendar.Date
	After       string
	Limit       int
	OnlyFees    bool
	TakenBy     string
}

// Slip fills in a printed form, such as the applicant's receipt for a case, or a page of the district's register of
// received applications. It returns ErrNotFound if the case has no form of the requested kind.
func Slip(ctx context.Context, scope snapshot.Scope, sq SlipQuery) (s view.Slip, err error) {
	if sq.Kind == view.SlipLogbook {
		return logbookSlip(ctx, scope, &sq)
	}

	// Allow a front desk that received the case on behalf of another district.
	ctx, call, err := begin(ctx, scope.WithDesks(), apicall.Query)
	if err != nil {
		return view.Slip{}, err
	}
	found, err := call.Find.Case(ctx, sq.Case, auth.OpCaseShow)
	if err != nil {
		return view.Slip{}, err
	}
	if err := call.useLanguageOfForms(ctx, found.District); err != nil {
		return view.Slip{}, err
	}

	slip, exists, err := call.caseSlip(ctx, found, &sq)
	if err != nil {
		return slip, err
	}
	if !exists {
		return slip, errs.New(errs.ErrNotFound, "the requested slip does not exist for this case")
	}
	return slip, nil
}

// caseSlip fills in a slip for one case. The query says which kind of slip is wanted. ok is false if the case has no
// such slip.
func (c reader) caseSlip(ctx context.Context, key store.Key, query *SlipQuery) (slip view.Slip, ok bool, err error) {
	subject, err := c.Read.Case(ctx, key)
	if err != nil {
		return slip, false, err
	}
	if query.Kind != view.SlipControl { // all other slips name the applicant
		if err := c.Read.RequirePrivate(ctx, subject); err != nil {
			return slip, false, err
		}
	}

	// Two kinds of slip are not for the applicant: the control sheet (an internal log of handovers), and any slip of a
	// request between offices.
	isForApplicant := query.Kind != view.SlipControl && !subject.Machine.IsRequest()
	// The receipt carries the applicant's secret code for following the case online. So does a request for missing
	// documents, which may be issued before any receipt.
	carriesCode := query.Kind == view.SlipReceipt || query.Kind == view.SlipSupplement
	if carriesCode && isForApplicant {
		if err := c.addRoot(ctx, subject); err != nil {
			return slip, false, err
		}
	}
	// A child's slip shows the applicant and values of its top-level case. If the caller may not read those, the slip
	// keeps the child's own applicant.
	if subject.Root != nil {
		if err := c.Read.AddPrivate(ctx, subject.Root); err != nil {
			return slip, false, err
		}
	}

	if err := c.addSuccessor(ctx, subject); err != nil {
		return slip, false, err
	}

	slip, ok, err = c.fillSlip(ctx, subject, query)
	if !ok || !isForApplicant {
		return slip, ok, err
	}

	receipt, err := c.receiptForCaller(ctx, cmp.Or(subject.Root, subject))
	if err != nil {
		return view.Slip{}, false, err
	}
	slip.Case = receipt.Number
	if carriesCode {
		slip.Code = receipt.Code
	}
	return slip, true, nil
}

// fillSlip returns the slip that query selects, which may be a draft.
func (c reader) fillSlip(ctx context.Context, subject *presenter.Case, query *SlipQuery) (view.Slip, bool, error) {
	if query.Kind == view.SlipTransfer && subject.File.IsTransferred() {
		return subject.TransferSlip(c.linkToSuccessor(ctx, subject.File)), true, nil
	}

	event := query.Event
	isOfKind := func(issued history.Paper) bool { return view.SlipKind(issued.Slip) == query.Kind }
	if toSign := subject.PaperToSign(); toSign != nil && toSign.Kind == query.Kind && event == "" && query.Entry == 0 {
		if !slices.ContainsFunc(subject.History.Slips(), isOfKind) {
			event = toSign.Event
		}
	}
	if event != "" && subject.IsReadable {
		cmd := command.Command{Event: event, Input: query.Input, Localised: true}
		return command.DraftSlip(ctx, c.Call, subject, query.Kind, cmd)
	}

	slip, ok := subject.Slip(query.Kind, query.Entry)
	return slip, ok, nil
}

// addSuccessor sets subject.Successor, if subject was transferred and the application's current case can be read.
func (c reader) addSuccessor(ctx context.Context, subject *presenter.Case) error {
	if !subject.File.IsTransferred() {
		return nil
	}
	application, err := c.ApplicationAt(ctx, record.CaseKey(subject.File.District, subject.File.ID))
	if err != nil {
		return err
	}
	if current := application.Current(); !current.IsTransferred() {
		subject.Successor = current.Case
	}
	return nil
}

// addRoot sets subject.Root to the top-level ancestor of a child case. The applicant holds the receipt for that
// ancestor, so the child's printed forms must refer to it.
//
// Root stays nil if the case has no parent. It also stays nil if the case is confidential and its parent is not,
// because the parent's receipt gives no access to such a case.
func (c reader) addRoot(ctx context.Context, subject *presenter.Case) error {
	own := record.CaseKey(subject.File.District, subject.File.ID)
	root, err := c.Read.RootOf(ctx, own)
	if err != nil {
		return err
	}
	if root == own {
		return nil
	}

	subject.Root, err = c.Read.Case(ctx, root)
	return err
}

// useLanguageOfForms switches the rest of the API call to Vietnamese if the district is in Viet Nam, where the wording
// of printed forms is prescribed. For other districts, it keeps the caller's language.
func (c reader) useLanguageOfForms(ctx context.Context, district string) error {
	zone, err := c.Zone(ctx, district)
	if err != nil {
		return err
	}
	if zone.IsVietnam() {
		c.UseLanguage(i18n.VI)
	}
	return nil
}

// feeBook fills in book with the cases of the named district. It names a payer only if the caller may read that name.
func (c reader) feeBook(ctx context.Context, district string, book *presenter.FeeBook) (*view.FeeBook, error) {
	err := c.List.EachPaid(ctx, district, store.TimeRange(book.Days), func(page []listing.Item) error {
		if err := c.completePage(ctx, &view.Query{Applicants: true}, page); err != nil {
			return err
		}
		for _, item := range page {
			book.Add(item.Case, item.View.Applicant)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return book.View(), nil
}

// logbookSlip fills in one page of a district's printed register of applications. The register lists the cases that
// were received on or after query.From and before query.Until. The first page also has that period's book of fees.
func logbookSlip(ctx context.Context, scope snapshot.Scope, query *SlipQuery) (slip view.Slip, err error) {
	// WithDesks lets the page include cases that this district received on behalf of other districts.
	ctx, call, err := begin(ctx, scope.WithDesks(), apicall.Query)
	if err != nil {
		return slip, err
	}
	name, err := call.Rights.DistrictFor(ctx, auth.OpCaseList)
	if err != nil {
		return slip, err
	}

	if err := call.useLanguageOfForms(ctx, name); err != nil {
		return slip, err
	}
	district, err := call.District(ctx, name)
	if err != nil {
		return slip, err
	}

	slip = district.LogbookSlip(query.From, query.Until-1)
	if query.After == "" {
		if slip.Fees, err = call.feeBook(ctx, name, district.FeeBook(query.From, query.Until-1, query.TakenBy)); err != nil {
			return slip, err
		}
	}
	if query.OnlyFees {
		slip.Damaged, _ = call.DamagedCases() // see below
		return slip, nil
	}

	cal := district.Calendar()
	days := view.TimeRange{From: cal.Midnight(query.From), Until: cal.Midnight(query.Until)}
	received := &view.Query{
		// Opened is when a case was entered, which for a paper application may be days after it was received. So set no
		// upper bound here. PageWithTakenIn filters by the time of receipt.
		Opened:     view.TimeRange{From: days.From},
		After:      query.After,
		Limit:      query.Limit,
		Applicants: true,
	}
	page, next, err := call.List.PageWithTakenIn(ctx, name, received, days)
	if err != nil {
		return slip, err
	}
	if err := call.completePage(ctx, received, page); err != nil {
		return slip, err
	}

	// Child cases and internal tasks get no row, because they are not applications. Neither do confidential cases, even
	// if the caller may read them, because others may see the printed page. A page can therefore have fewer rows than
	// its limit.
	hasRow := func(c *presenter.Case) bool {
		isApplication := c.File.Parent.Case == "" && !c.IsTask()
		return isApplication && !c.Machine.Confidential && days.Contains(c.File.CountsFrom())
	}
	// The list is in the order of entry, but a logbook is read in the order of receipt. Only this page can be sorted.
	slices.SortFunc(page, func(a, b listing.Item) int {
		byReceipt := a.Case.File.CountsFrom().Compare(b.Case.File.CountsFrom())
		return cmp.Or(byReceipt, cmp.Compare(a.Case.Number, b.Case.Number))
	})
	for _, item := range page {
		if !hasRow(item.Case) {
			continue
		}
		if err := call.Read.AddJournal(ctx, item.Case); err != nil {
			return slip, err
		}
		if err := call.addSuccessor(ctx, item.Case); err != nil {
			return slip, err
		}
		row := item.Case.LogbookRow()
		row.Agency = call.TitleOf(ctx, item.Case.History.DecidingDistrict()).In(call.Lang)
		slip.Cases = append(slip.Cases, row)
	}

	slip.Next = next
	slip.Damaged, _ = call.DamagedCases() // the error only gives the causes of the damage, which an audit reports
	return slip, nil
}
