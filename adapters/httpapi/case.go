package httpapi

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) showCase(in *struct {
	CaseParam
	AsOfParam
	Entry int64 `query:"entry" minimum:"1" doc:"Show the case as it was after this journal entry"`
}) (doc view.CaseDetail, err error) {
	c.rewind(in.Case, in.Entry)
	doc, err = c.client.Case(c.ctx(), in.Case)
	if in.At == "" && in.Entry == 0 {
		c.base = doc.Base
	}
	return doc, err
}

func (c *call) showDues(in *struct {
	CaseParam
	AsOfParam
	Entry int64  `query:"entry" minimum:"1" doc:"Show the case as it was after this journal entry"`
	Clock string `query:"clock" maxLength:"64" doc:"Only this time limit; visit is the limit of the current step"`
}) (doc view.CaseDues, err error) {
	c.rewind(in.Case, in.Entry)
	return c.client.Deadlines(c.ctx(), in.Case, in.Clock)
}

func (c *call) showValues(in *struct{ CaseParam }) (doc view.PersonalValues, err error) {
	detail, err := c.client.Case(c.ctx(), in.Case)
	if err != nil {
		return doc, err
	}
	switch { // in both cases, an empty list would say that there are none
	case detail.External != nil:
		return doc, newProblem(string(casefile.CodeExternal), c.lang)
	case !detail.IsReadable:
		p := newProblem(web.CodeDenied, c.lang)
		p.Detail = i18n.T("personal values are only for the units that received or held the case").In(c.lang)
		return doc, p
	}
	return detail.PersonalValues(), nil
}

func (c *call) showReceiptCode(in *struct{ CaseParam }) (doc view.ReceiptCode, err error) {
	return c.client.ReceiptCode(c.ctx(), in.Case)
}

// lookUp takes the code in the body, so that no proxy logs it.
func (c *call) lookUp(in *struct{ Body view.ReceiptCode }) (doc view.Progress, err error) {
	return c.Access.Receipt(c.ctx(), in.Body.Number, in.Body.Code, c.r.RemoteAddr, c.lang)
}

// ListParams are the filters, order and paging of a list of cases.
type ListParams struct {
	AsOfParam
	District     string   `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
	Procedure    string   `query:"procedure" maxLength:"64" doc:"Only cases of this procedure"`
	State        string   `query:"state" maxLength:"64" doc:"Only cases in this state"`
	Outcome      string   `query:"outcome" enum:"done,refused,withdrawn,lapsed,transferred,cancelled,ended,unlisted" doc:"Only cases with this outcome"`
	Unit         string   `query:"unit" maxLength:"64" doc:"Only cases held by this unit"`
	Officer      string   `query:"officer" maxLength:"128" doc:"Only cases claimed by this officer"`
	WaitsFor     string   `query:"waits_for" enum:"applicant,agency,child,date,program" doc:"Only cases waiting for this party or event"`
	Task         string   `query:"task" maxLength:"64" doc:"Only cases that wait for a program to do this task"`
	Values       []string `query:"value,explode" maxItems:"8" doc:"Only cases in which a searchable field has exactly this value, as name=value; may be repeated"`
	Open         bool     `query:"open" doc:"Only open cases"`
	Ended        bool     `query:"ended" doc:"Only ended cases"`
	Overdue      bool     `query:"overdue" doc:"Only cases in which an office is late"`
	Suspended    bool     `query:"suspended" doc:"Only suspended cases"`
	Circulating  bool     `query:"circulating" doc:"Only open cases that are in a loop"`
	Settled      string   `query:"settled" maxLength:"7" doc:"Only cases settled in this month, quarter or year, such as 2026-11, 2026-Q4 or 2026"`
	SettledBy    string   `query:"settled_by" maxLength:"64" doc:"With settled: only the results that count for this unit"`
	OnTime       bool     `query:"on_time" doc:"With settled: only cases settled on time"`
	Late         bool     `query:"late" doc:"With settled: only cases settled late"`
	External     bool     `query:"external" doc:"Only external cases, which are tracked from the lists of official systems"`
	DueFrom      string   `query:"due_from" maxLength:"40" doc:"Due on or after this date or time" example:"2026-11-16"`
	DueUntil     string   `query:"due_until" maxLength:"40" doc:"Due on or before this date or time" example:"2026-12-31"`
	OpenedFrom   string   `query:"opened_from" maxLength:"40" doc:"Opened on or after this date or time"`
	OpenedUntil  string   `query:"opened_until" maxLength:"40" doc:"Opened on or before this date or time"`
	ChangedFrom  string   `query:"changed_from" maxLength:"40" doc:"Last changed on or after this date or time"`
	ChangedUntil string   `query:"changed_until" maxLength:"40" doc:"Last changed on or before this date or time"`
	Order        string   `query:"order" enum:"opened,due,changed,-opened,-due,-changed" doc:"The time to sort by; a leading - puts the latest first"`
	Limit        int      `query:"limit" minimum:"1" maximum:"500" default:"100" doc:"The maximum number of cases per page"`
	After        string   `query:"after" maxLength:"256" doc:"The value of next from the previous page; use the same order"`
}

// queryCases returns one page of cases. The caller sets in q whose work is wanted or
// what to search for; the rest comes from in.
func (c *call) queryCases(in *ListParams, q engine.Query) (doc view.Cases, err error) {
	q.Procedure = in.Procedure
	q.State = in.State
	q.Outcome = in.Outcome
	q.Unit = in.Unit
	q.Officer = in.Officer
	q.Open = in.Open
	q.Ended = in.Ended
	q.Overdue = in.Overdue
	q.Suspended = in.Suspended
	q.External = in.External
	q.WaitsFor = procedure.WaitsFor(in.WaitsFor)
	q.Order = engine.Order(in.Order)
	q.Limit = in.Limit
	q.After = in.After
	q.Task, q.Circulating = in.Task, in.Circulating
	q.Settled = view.Period(in.Settled)
	q.SettledBy = in.SettledBy
	q.OnTime = in.OnTime
	q.Late = in.Late
	q.Values = map[string]string{}
	for _, pair := range in.Values {
		name, value, ok := strings.Cut(pair, "=")
		if _, isRepeated := q.Values[name]; !ok || isRepeated {
			return doc, c.invalid("query.value", "must have the form name=value, with each name once")
		}
		q.Values[name] = value
	}
	dates := engine.DateFilters{
		DueFrom: in.DueFrom, DueUntil: in.DueUntil,
		OpenedFrom: in.OpenedFrom, OpenedUntil: in.OpenedUntil,
		ChangedFrom: in.ChangedFrom, ChangedUntil: in.ChangedUntil,
	}
	if dates != (engine.DateFilters{}) {
		if err := dates.Apply(&q, c.zone(in.District)); err != nil {
			return doc, err
		}
	}
	return c.within(in.District).Cases(c.ctx(), q)
}

func (c *call) listCases(in *struct {
	ListParams
	Sample int    `query:"sample" minimum:"1" maximum:"500" doc:"Draw a sample of this size: the cases with the lowest SHA-256 of the seed, a newline and the case number"`
	Seed   string `query:"seed" maxLength:"256" doc:"The seed that determines the sample"`
	UpTo   string `query:"up_to" maxLength:"4096" doc:"Sample only cases opened up to these log positions, as given by a seal, such as xa-a:120,xa-b:95"`
}) (doc view.Cases, err error) {
	var q engine.Query
	if in.Sample != 0 || in.Seed+in.UpTo != "" {
		q.Sample = &engine.Sample{Size: in.Sample, Seed: in.Seed}
		if q.Sample.UpTo, err = view.ParsePositions(in.UpTo); err != nil {
			return doc, err
		}
	}
	return c.queryCases(&in.ListParams, q)
}

func (c *call) searchCases(in *struct {
	ListParams
	Text string `query:"text" required:"true" minLength:"2" maxLength:"256" doc:"A key, or the end of a case number; or a name (without diacritics), ID number or phone number, for cases whose personal values the caller may see" example:"nguyen van a"`
}) (doc view.Cases, err error) {
	return c.queryCases(&in.ListParams, engine.Query{Text: in.Text})
}

func (c *call) listWork(in *struct {
	ListParams
	As string `query:"as" maxLength:"128" doc:"The officer whose work to list; defaults to the caller"`
}) (doc view.Cases, err error) {
	return c.queryCases(&in.ListParams, engine.Query{Mine: cmp.Or(in.As, c.caller.Officer)})
}
