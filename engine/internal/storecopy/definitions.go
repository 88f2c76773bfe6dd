package storecopy

import (
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// districtDefinitions returns those of all that the copied districts have run or given opinions on, with the children
// that they were compiled against. It leaves out what the receiving store has with any texts, so that a district does
// not reword the procedures of the province that it joins.
func (c *copier) districtDefinitions(ctx context.Context, all []store.Definition) ([]store.Definition, error) {
	isNeeded := map[catalogue.Version]bool{}
	for _, name := range c.districts {
		records, err := c.from.Registers.Records(ctx, name, 0)
		if err != nil {
			return nil, err
		}
		for _, r := range records {
			if version, err := strconv.Atoi(r.Body); err == nil && r.Kind == string(organisation.ProcedureFact) {
				isNeeded[catalogue.Version{Name: r.Key, Number: version}] = true
			}
		}
		if !slices.ContainsFunc(records, admitsRequests) {
			continue
		}
		if err := addAskingVersions(ctx, c.from.Store, name, isNeeded); err != nil {
			return nil, err
		}
	}
	existing, err := c.to.Store.ListDefinitions(ctx, 0)
	if err != nil {
		return nil, err
	}
	return c.from.Machines.ToTransfer(ctx, all, existing, isNeeded)
}

// admitsRequests reports whether a record may have let another district ask this one for an opinion.
func admitsRequests(r register.Record) bool {
	kind := organisation.Kind(r.Kind)
	return kind == organisation.AnswersFact || kind == organisation.ContinuesFact || kind == organisation.ContinuedByFact
}

// addAskingVersions adds to a set the versions from which the opinions in a district's log are derived. Its register
// does not name those that only the asking district runs.
func addAskingVersions(ctx context.Context, s store.Store, district string, versions map[catalogue.Version]bool) error {
	for rec, err := range s.Log(ctx, district, 0) {
		if err != nil {
			return err
		}
		if rec.Seq != 1 {
			continue
		}
		e, err := record.DecodeEntry(rec)
		if err != nil || e.Opening == nil { // copying the log reports a damaged entry
			continue
		}
		if parent, child := procedure.SplitOpinion(e.Opening.Procedure); child != "" {
			versions[catalogue.Version{Name: parent, Number: e.Opening.Version}] = true
		}
	}
	return nil
}
