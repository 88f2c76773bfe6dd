package catalogue

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// rollouts are the versions of a catalogue on which an administrator may act, by how far they have come.
type rollouts struct {
	Waiting   []*batch // published, and adopted nowhere
	UnderWay  []*batch // in a pilot, or about to start or end
	Decisions []*batch // the others that are in force and name a decision
}

// batch is the versions that have the same dates and districts or, once they are in force, the same decision.
type batch struct {
	ID                    string // names it in an address
	Decision, Stage       string
	IsPilot               bool
	Procedures, Districts shortList
	versions              []view.CatalogueVersion
}

// GroupRollouts sorts the versions of a catalogue into batches.
func GroupRollouts(req *ui.Request, doc *view.Catalogue) (all rollouts) {
	batches := map[string]*batch{}
	add := func(list *[]*batch, name string, version *view.CatalogueVersion, adoption view.Adoption) {
		id := fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendln(nil, name, adoption)))
		found := batches[id]
		if found == nil {
			found = &batch{
				ID:        id,
				Decision:  version.Decision,
				Stage:     render.AdoptionStage(adoption, req.Cal.Zone().FormatDate, req.Lang),
				IsPilot:   adoption.IsPilot,
				Districts: titlesOf(adoption.Districts, doc.Titles),
			}
			batches[id] = found
			*list = append(*list, found)
		}
		if found.Decision != version.Decision { // each row of a catalogue sheet has its own
			found.Decision = ""
		}
		found.Procedures = append(found.Procedures, req.Tr("%v, version %d", version.Title, version.Version))
		found.versions = append(found.versions, *version)
	}

	for i := range doc.Procedures {
		version := &doc.Procedures[i]
		for _, adoption := range version.UnderWay {
			add(&all.UnderWay, "under way", version, adoption)
		}

		isLatest := i+1 == len(doc.Procedures) || doc.Procedures[i+1].Procedure != version.Procedure
		switch {
		case isLatest && !version.IsAdopted && !version.IsWithdrawn:
			add(&all.Waiting, "waiting", version, view.Adoption{})
		case len(version.UnderWay) == 0 && len(version.Districts) > 0 && version.Decision != "":
			add(&all.Decisions, version.Decision, version, view.Adoption{})
		}
	}

	slices.SortFunc(all.Decisions, func(a, b *batch) int { return cmp.Compare(a.Decision, b.Decision) })
	return all
}

// Versions returns those of the batch with an id or, for "", all that wait.
func (r rollouts) Versions(id string) (versions []view.CatalogueVersion) {
	for _, b := range slices.Concat(r.Waiting, r.UnderWay, r.Decisions) {
		if b.ID == id || (id == "" && slices.Contains(r.Waiting, b)) {
			versions = append(versions, b.versions...)
		}
	}
	return versions
}
