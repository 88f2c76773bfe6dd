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

// rollouts lists the procedure versions that an administrator may want to put in force or withdraw, grouped by how far
// they have been rolled out.
type rollouts struct {
	Waiting   []*batch // the latest versions that are published, but not adopted anywhere
	UnderWay  []*batch // versions that are on trial in some districts, or scheduled to start or end
	Decisions []*batch // other versions in force, grouped by the official decision that issued them
}

// batch is a group of procedure versions that an administrator can put in force or withdraw together. The versions are
// all waiting for adoption, or have the same rollout dates and districts, or were issued by the same official decision.
type batch struct {
	ID                    string // identifies the batch in URLs
	Decision, Stage       string
	IsPilot               bool
	Procedures, Districts shortList
	versions              []view.CatalogueVersion
}

// GroupRollouts groups the published procedure versions into batches that an administrator can put in force or withdraw
// together.
//
// All versions that are waiting for adoption form one batch. Trials and scheduled changes are grouped by their dates
// and districts. Versions that are fully in force are grouped by the official decision that issued them, and are
// omitted if they name no decision.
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
				Districts: titlesOf(req.Lang, adoption.Districts, doc.Titles),
			}
			batches[id] = found
			*list = append(*list, found)
		}
		if found.Decision != version.Decision { // name a decision only if all versions in the batch share it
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

// Versions returns the procedure versions in the batch with the given ID. If id is "", it returns all versions that are
// waiting to be adopted.
func (r rollouts) Versions(id string) (versions []view.CatalogueVersion) {
	for _, b := range slices.Concat(r.Waiting, r.UnderWay, r.Decisions) {
		if b.ID == id || (id == "" && slices.Contains(r.Waiting, b)) {
			versions = append(versions, b.versions...)
		}
	}
	return versions
}
