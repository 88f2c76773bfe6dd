package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// Party describes a party by the names in force at an instant. d must be its district, if it has one.
func (d *District) Party(p attribution.Party, at time.Time) view.Party {
	doc := view.Party{
		Kind:     string(p.Kind),
		District: orNull(p.District),
		Unit:     orNull(p.Unit),
		Officer:  orNull(p.Officer),
		Agency:   orNull(p.Agency.In(d.Lang)),
		Request:  orNull(p.Request),
	}

	switch p.Kind {
	case attribution.OfficerParty:
		doc.Title = d.OfficerAt(p.Officer, at) + " (" + d.UnitTitleAt(p.Unit, at) + ")"
	case attribution.UnitParty:
		// Unit is "" for the desk of another district, which is charged with time that it left off the record.
		doc.Title = d.tr("The desk that received the case")
		if p.Unit != "" {
			doc.Title = d.UnitTitleAt(p.Unit, at)
		}
	case attribution.OutsideParty:
		doc.Title = p.Agency.In(d.Lang)
	case attribution.ExcusedParty:
		doc.Title = d.tr("party::Excused")
	case attribution.BacklogParty:
		doc.Title = d.tr("party::Backlog on paper")
	case attribution.ProcedureParty:
		doc.Title = d.tr("party::The procedure's time limits")
	}
	return doc
}

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

// Breakdown returns the account of the case's time. It needs History.
func (c *Case) Breakdown() *attribution.Breakdown {
	if c.breakdown == nil {
		c.breakdown = attribution.Of(c.History)
	}
	return c.breakdown
}

// party describes a party of the case or of one of its requests. A party of another district is named with it.
func (c *Case) party(p attribution.Party, at time.Time) view.Party {
	other := c.Others[p.District]
	if other == nil {
		return c.Party(p, at)
	}

	doc := other.Party(p, at)
	doc.Title += " (" + other.Title() + ")"
	return doc
}

// breakdownWriter describes the account of a case, or that of one of its requests.
type breakdownWriter struct {
	*Case
	shown *attribution.Breakdown
	// request is nil for the case's own account.
	request *attribution.Request
	// hidesOfficers merges every officer into their unit.
	hidesOfficers bool
}

// ownBreakdown describes the account of the case.
func (c *Case) ownBreakdown() *view.TimeBreakdown {
	doc := breakdownWriter{Case: c, shown: c.Breakdown()}.write()
	doc.Rulings = mapSlice(c.History.Rulings, func(entry *journal.Entry) int64 { return entry.Seq })
	return doc
}

// showsStepsOf reports whether the case may show the account of one of its requests. An office may have adopted a
// confidential version of the request's procedure, whose steps are not for everybody who sees an ordinary case.
func (c *Case) showsStepsOf(request *attribution.Request) bool {
	return request.Breakdown != nil && (c.Machine.Confidential || !request.IsConfidential())
}

// requestBreakdown describes the account of a request. It returns nil if that cannot be shown.
func (c *Case) requestBreakdown(request *attribution.Request) *view.TimeBreakdown {
	if !c.showsStepsOf(request) {
		return nil
	}

	// The officers of another district answer to that district. A confidential request has readers of its own, who
	// need not be those of its parent.
	hidesOfficers := request.InOtherDistrict || request.IsConfidential()
	return breakdownWriter{Case: c, shown: request.Breakdown, request: request, hidesOfficers: hidesOfficers}.write()
}

// ChildBreakdown describes the account of a child of the case. It returns nil if that cannot be shown.
func (c *Case) ChildBreakdown(id string) *view.TimeBreakdown {
	requests := c.Breakdown().Requests
	i := slices.IndexFunc(requests, func(r *attribution.Request) bool { return r.ID == id })
	if i < 0 {
		return nil
	}
	return c.requestBreakdown(requests[i])
}

func (w breakdownWriter) write() *view.TimeBreakdown {
	doc := &view.TimeBreakdown{
		Spans:       mapSlice(w.shown.Spans, func(span attribution.Span) view.Span { return w.span(&span) }),
		Steps:       mapSlice(w.shown.Rows, w.row),
		LateSeconds: seconds(w.shown.Lateness),
		Shares:      w.shares(),
	}
	doc.Notes = w.notes()
	return doc
}

func (w breakdownWriter) span(span *attribution.Span) view.Span {
	doc := view.Span{
		From:    span.From,
		To:      span.To,
		Seconds: seconds(span.Time),
		Step:    orNull(span.Step()),
		Reason:  string(span.Reason),
		Entry:   span.Entry,
	}

	if party := w.visible(span.Party); party != (attribution.Party{}) {
		doc.Party = new(w.party(party, span.To))
	}
	doc.Text = w.spanText(span, deref(doc.Party).Title)
	return doc
}

// row describes the time that a step, a wait or a gap has used, and who is charged with its excess.
func (w breakdownWriter) row(row *attribution.Row) view.BreakdownRow {
	doc := view.BreakdownRow{
		Step:           orNull(row.Step),
		UsedSeconds:    seconds(row.Used),
		OverrunSeconds: seconds(row.Overrun),
		Charges:        []view.Charge{},
		Title:          w.rowTitle(row),
		Note:           w.rowNote(row),
		Spans:          mapSlice(row.Spans, w.span),
	}
	if row.HasBudget { // a wait for requests, for one, has none, which must not read as zero time allowed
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
		doc.Requests = mapSlice(row.Requests, func(request *attribution.Request) view.BreakdownRequest {
			return view.BreakdownRequest{Title: w.requestTitle(request), Breakdown: w.requestBreakdown(request)}
		})
	}
	return doc
}

func (w breakdownWriter) shares() []view.Share {
	shares := []view.Share{}
	indexOf := map[attribution.Party]int{}
	for _, share := range w.shown.Shares {
		party := w.visible(share.Party)
		if _, isListed := indexOf[party]; !isListed {
			indexOf[party] = len(shares)
			shares = append(shares, view.Share{Charge: w.charge(attribution.Charge{Party: party})})
		}

		merged := &shares[indexOf[party]]
		merged.Seconds += seconds(share.Time)
		merged.Percent += 100 * float64(share.Fraction) / attribution.Whole
	}

	slices.SortStableFunc(shares, func(x, y view.Share) int { return cmp.Compare(y.Seconds, x.Seconds) })
	return shares
}

// charge describes a charge by the names in force at the end of the account, so that a party has one name in all rows.
func (w breakdownWriter) charge(charge attribution.Charge) view.Charge {
	end := w.Now
	if spans := w.shown.Spans; len(spans) > 0 {
		end = spans[len(spans)-1].To
	}

	party := w.party(charge.Party, end)
	if w.TitleOf != nil && w.needsDistrictName(charge.Party) {
		party.Title += " (" + w.TitleOf(charge.Party.District).In(w.Lang) + ")"
	}
	return view.Charge{Party: party, Seconds: seconds(charge.Time)}
}

// needsDistrictName reports whether p is one of the case's own parties, and the case was held both before and after a
// merger. The former district and its successor are charged separately, and their units often have the same titles.
func (w breakdownWriter) needsDistrictName(p attribution.Party) bool {
	if w.request != nil || !w.shown.IsOwn(p) {
		return false
	}
	return slices.ContainsFunc(w.shown.Spans, func(span attribution.Span) bool {
		return w.shown.IsOwn(span.Party) && span.Party.District != p.District
	})
}

// visible returns a party as the reader may see it.
func (w breakdownWriter) visible(p attribution.Party) attribution.Party {
	if w.hidesOfficers {
		return p.WithoutOfficer()
	}
	return p
}
