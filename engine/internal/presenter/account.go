package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/view"
)

// Party describes a party by the names in force at an instant. d must be its district, if it has one.
func (d *District) Party(p account.Party, at time.Time) view.Party {
	doc := view.Party{
		Kind:     string(p.Kind),
		District: orNull(p.District),
		Unit:     orNull(p.Unit),
		Officer:  orNull(p.Officer),
		Agency:   orNull(p.Agency.In(d.Lang)),
		Request:  orNull(p.Request),
	}

	switch p.Kind {
	case account.OfficerParty:
		doc.Title = d.OfficerAt(p.Officer, at) + " (" + d.UnitTitleAt(p.Unit, at) + ")"
	case account.UnitParty:
		// Unit is "" for the desk of another district, which is charged with time that it left off the record.
		doc.Title = d.say("The desk that received the case")
		if p.Unit != "" {
			doc.Title = d.UnitTitleAt(p.Unit, at)
		}
	case account.OutsideParty:
		doc.Title = p.Agency.In(d.Lang)
	case account.ExcusedParty:
		doc.Title = d.say("party::Excused")
	case account.BacklogParty:
		doc.Title = d.say("party::Backlog on paper")
	case account.ProcedureParty:
		doc.Title = d.say("party::The procedure's limits")
	}
	return doc
}

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

// Account returns the account of the case's time. It needs History.
func (c *Case) Account() *account.Account {
	if c.account == nil {
		c.account = account.Of(c.History)
	}
	return c.account
}

// party describes a party of the case or of one of its requests. A party of another district is named with it.
func (c *Case) party(p account.Party, at time.Time) view.Party {
	other := c.Others[p.District]
	if other == nil {
		return c.Party(p, at)
	}

	doc := other.Party(p, at)
	doc.Title += " (" + other.Title() + ")"
	return doc
}

// accountWriter describes the account of a case, or that of one of its requests.
type accountWriter struct {
	*Case
	shown *account.Account
	// request is nil for the case's own account.
	request *account.Request
	// hidesOfficers merges every officer into their unit.
	hidesOfficers bool
}

// ownAccount describes the account of the case.
func (c *Case) ownAccount() *view.Account {
	doc := accountWriter{Case: c, shown: c.Account()}.write()
	doc.Rulings = mapSlice(c.History.Rulings, func(entry *casefile.Entry) int64 { return entry.Seq })
	return doc
}

// showsStepsOf reports whether the case may show the account of one of its requests. An office may have adopted a
// confidential version of the request's procedure, whose steps are not for everybody who sees an ordinary case.
func (c *Case) showsStepsOf(request *account.Request) bool {
	return request.Account != nil && (c.Machine.Confidential || !request.IsConfidential())
}

// requestAccount describes the account of a request. It returns nil if that cannot be shown.
func (c *Case) requestAccount(request *account.Request) *view.Account {
	if !c.showsStepsOf(request) {
		return nil
	}

	// The officers of another district answer to that district. A confidential request has readers of its own, who
	// need not be those of its parent.
	hidesOfficers := request.InOtherDistrict || request.IsConfidential()
	return accountWriter{Case: c, shown: request.Account, request: request, hidesOfficers: hidesOfficers}.write()
}

// ChildAccount describes the account of a child of the case. It returns nil if that cannot be shown.
func (c *Case) ChildAccount(id string) *view.Account {
	requests := c.Account().Requests
	i := slices.IndexFunc(requests, func(r *account.Request) bool { return r.ID == id })
	if i < 0 {
		return nil
	}
	return c.requestAccount(requests[i])
}

func (w accountWriter) write() *view.Account {
	doc := &view.Account{
		Spans:       mapSlice(w.shown.Spans, func(span account.Span) view.Span { return w.span(&span) }),
		Steps:       mapSlice(w.shown.Rows, w.row),
		LateSeconds: seconds(w.shown.Lateness),
		Shares:      w.shares(),
	}
	doc.Notes = w.notes()
	return doc
}

func (w accountWriter) span(span *account.Span) view.Span {
	doc := view.Span{
		From:    span.From,
		To:      span.To,
		Seconds: seconds(span.Time),
		Step:    orNull(span.Step()),
		Reason:  string(span.Reason),
		Entry:   span.Entry,
	}

	if party := w.visible(span.Party); party != (account.Party{}) {
		doc.Party = new(w.party(party, span.To))
	}
	doc.Text = w.spanText(span, deref(doc.Party).Title)
	return doc
}

// row describes the time that a step, a wait or a gap has used, and who is charged with its excess.
func (w accountWriter) row(row *account.Row) view.AccountRow {
	doc := view.AccountRow{
		Step:          orNull(row.Step),
		UsedSeconds:   seconds(row.Used),
		ExcessSeconds: seconds(row.Excess),
		Charges:       []view.Charge{},
		Title:         w.rowTitle(row),
		Note:          w.rowNote(row),
		Spans:         mapSlice(row.Spans, w.span),
	}
	if row.HasAllowance { // a wait for requests, for one, has none, which must not read as zero time allowed
		doc.AllowedSeconds = new(seconds(row.Allowed))
	}

	charges := row.Charges
	if w.hidesOfficers {
		charges = charges.WithoutOfficers()
	}
	for _, charge := range charges {
		described := w.charge(charge)
		described.Why = w.why(row, charge)
		doc.Charges = append(doc.Charges, described)
	}

	// The requests of a request are shown on its own page.
	if w.request == nil {
		doc.Requests = mapSlice(row.Requests, func(request *account.Request) view.AccountRequest {
			return view.AccountRequest{Title: w.requestTitle(request), Account: w.requestAccount(request)}
		})
	}
	return doc
}

func (w accountWriter) shares() []view.Share {
	shares := []view.Share{}
	indexOf := map[account.Party]int{}
	for _, share := range w.shown.Shares {
		party := w.visible(share.Party)
		if _, isListed := indexOf[party]; !isListed {
			indexOf[party] = len(shares)
			shares = append(shares, view.Share{Charge: w.charge(account.Charge{Party: party})})
		}

		merged := &shares[indexOf[party]]
		merged.Seconds += seconds(share.Time)
		merged.Percent += 100 * float64(share.Fraction) / account.Whole
	}

	slices.SortStableFunc(shares, func(x, y view.Share) int { return cmp.Compare(y.Seconds, x.Seconds) })
	return shares
}

// charge describes a charge by the names in force at the end of the account, so that a party has one name in all rows.
func (w accountWriter) charge(charge account.Charge) view.Charge {
	end := w.Now
	if spans := w.shown.Spans; len(spans) > 0 {
		end = spans[len(spans)-1].To
	}
	return view.Charge{Party: w.party(charge.Party, end), Seconds: seconds(charge.Time)}
}

// visible returns a party as the reader may see it.
func (w accountWriter) visible(p account.Party) account.Party {
	if w.hidesOfficers {
		return p.WithoutOfficer()
	}
	return p
}
