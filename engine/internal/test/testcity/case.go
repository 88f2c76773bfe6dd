package testcity

import (
	"errors"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// CaseOf returns a case as a query shows it. The result includes the effects of timers that are due but have not fired
// yet.
func (c *City) CaseOf(district, id string) view.CaseDetail {
	c.T.Helper()
	v, err := c.InDistrict(district).Case(c.T.Context(), id)
	Must(c.T, errors.Join(err, v.AsOf.Unsettled))
	return v
}

// FindCases returns the cases that a query finds in a district, or in all districts if district is empty.
func (c *City) FindCases(district string, q view.Query) []view.ListedCase {
	c.T.Helper()
	found, err := c.InDistrict(district).Cases(c.T.Context(), q)
	Must(c.T, errors.Join(err, found.AsOf.Unsettled))
	return found.Cases
}

// CaseIDs returns the IDs of the cases that a query finds in the district "ward", in the query's order.
func (c *City) CaseIDs(q view.Query) (ids []string) {
	c.T.Helper()
	for _, v := range c.FindCases("ward", q) {
		ids = append(ids, v.ID)
	}
	return ids
}

// WardReport runs a report with the city's client, and returns the section for its district, which is normally "ward".
// It fails the test unless the report covers exactly one district.
func (c *City) WardReport(query report.ReportQuery) report.DistrictReport {
	c.T.Helper()
	got, err := report.For(c.Client).Report(c.T.Context(), query)
	if len(got.Districts) != 1 {
		c.T.Fatalf("%d districts are reported: %v", len(got.Districts), err)
	}
	Must(c.T, err)
	return got.Districts[0]
}

// Row returns the state of a case according to its stored journal. Unlike [City.CaseOf], it ignores timers that are due
// but have not fired yet.
func (c *City) Row(district, id string) *casefile.Case {
	c.T.Helper()
	loaded, err := c.Store.Load(c.T.Context(), []store.Key{record.CaseKey(district, id)})
	Must(c.T, err)

	folded, err := record.Fold(&loaded[0])
	Must(c.T, err)
	return folded.Case
}

// Rows returns the state of every case in a district, according to the stored journals; see [City.Row].
func (c *City) Rows(district string) (all []*casefile.Case) {
	c.T.Helper()
	for row, err := range store.All(c.T.Context(), c.Store, store.Query{District: district}) {
		Must(c.T, err)
		all = append(all, c.Row(district, row.Case.String()))
	}
	return all
}

// Entries returns the stored journal of a case.
func (c *City) Entries(district, id string) (all []journal.Entry) {
	c.T.Helper()
	for rec, err := range c.Store.Journal(c.T.Context(), district, uuid.MustParse(id), 0) {
		Must(c.T, err)
		e, err := record.DecodeEntry(rec)
		Must(c.T, err)
		all = append(all, e)
	}
	return all
}

// DistrictLog returns the stored journal entries of all the cases in a district, in the order in which they were
// committed.
func (c *City) DistrictLog(district string) (all []store.Record) {
	c.T.Helper()
	for rec, err := range c.Store.Log(c.T.Context(), district, 0) {
		if err != nil {
			c.T.Fatal(err)
		}
		all = append(all, rec)
	}
	return all
}

// EntryKinds returns the kinds of the given entries, separated by spaces, such as "opened warned moved".
func EntryKinds(journal []journal.Entry) string {
	s := ""
	for i := range journal {
		if i > 0 {
			s += " "
		}
		s += string(journal[i].Kind)
	}
	return s
}

// OptionEvents returns the event names of the given options, in order.
func OptionEvents(options []view.Option) (all []string) {
	for i := range options {
		all = append(all, options[i].Event)
	}
	return all
}
