package storecopy

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// districtDefinitions returns those of all that the copied districts have run or given opinions on, with the children
// that they were compiled against. It leaves out rules that the receiving store has already, even with other texts, so
// that a district does not reword the procedures of the province that it joins.
func (c *copier) districtDefinitions(ctx context.Context, all []store.Definition) ([]store.Definition, error) {
	isNeeded := map[catalogue.Version]bool{}
	for _, district := range c.districts {
		records, err := c.from.ConfigLogs.Records(ctx, district, 0)
		if err != nil {
			return nil, err
		}
		addAdoptedVersions(records, isNeeded)

		// This reads the whole log, so it is skipped for a district that no other district can have asked.
		if slices.ContainsFunc(records, admitsRequests) {
			if err := addAskingVersions(ctx, c.from.Store, district, isNeeded); err != nil {
				return nil, err
			}
		}
	}

	existing, err := c.to.Store.ListDefinitions(ctx, 0)
	if err != nil {
		return nil, err
	}
	return c.from.Machines.ToTransfer(ctx, all, existing, isNeeded)
}

// copyDefinitions copies the procedures: all of them for a whole store, and otherwise those that the districts need.
func (c *copier) copyDefinitions(ctx context.Context) error {
	definitions, err := c.from.Store.ListDefinitions(ctx, 0)
	if err != nil {
		return err
	}

	if c.districts != nil {
		definitions, err = c.districtDefinitions(ctx, definitions)
		if err != nil {
			return err
		}
	}
	return c.to.Store.PutDefinitions(ctx, definitions)
}

// addAdoptedVersions adds to a set the versions that the records of a register put in force, now or later.
func addAdoptedVersions(records []configlog.Record, versions map[catalogue.Version]bool) {
	for _, rec := range records {
		if rec.Kind == configlog.AdoptionsKind {
			var adoptions []configlog.Adoption
			_ = json.Unmarshal([]byte(rec.Body), &adoptions) // the audit of the copy reports a damaged record
			for _, adoption := range adoptions {
				versions[catalogue.Version{Name: rec.Key, Number: adoption.Version}] = true
			}
		}

		if rec.Kind != string(organisation.ProcedureFact) {
			continue
		}
		number, err := strconv.Atoi(rec.Body)
		if err != nil {
			continue // a record without a version puts none in force
		}
		versions[catalogue.Version{Name: rec.Key, Number: number}] = true
	}
}

// admitsRequests reports whether a record may have let another district send this one a request.
func admitsRequests(r configlog.Record) bool {
	switch organisation.Kind(r.Kind) {
	case organisation.ProvinceFact, organisation.AnswersFact, organisation.ContinuesFact, organisation.ContinuedByFact:
		return true
	default:
		return false
	}
}

// addAskingVersions adds to a set the versions from which the opinions in a district's log are derived. Its register
// does not name those that only the asking district runs. The same holds for the cases that were transferred to it.
func addAskingVersions(ctx context.Context, s store.Store, district string, versions map[catalogue.Version]bool) error {
	for rec, err := range s.Log(ctx, district, 0) {
		if err != nil {
			return err
		}
		if rec.Seq != 1 { // the opening names the procedure, so the other entries need not be decoded
			continue
		}

		entry, err := record.DecodeEntry(rec)
		if err != nil {
			continue // copying the log reports a damaged entry
		}
		opening := entry.Opening
		if opening == nil { // a damaged journal may begin with another kind of entry, which names no version
			continue
		}

		// A request's procedure is named after the one that asks. For any other name, request is "".
		if asking, request := procedure.SplitRequest(opening.Procedure); request != "" || entry.OpensSuccessor() {
			versions[catalogue.Version{Name: asking, Number: opening.Version}] = true
		}
	}
	return nil
}
