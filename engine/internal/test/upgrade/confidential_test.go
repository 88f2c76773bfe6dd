package upgrade

import (
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// checkConfidentialIndex checks that the confidential case has left the search index, and is still found by its reader.
func (in *installation) checkConfidentialIndex(t *testing.T) {
	reader := in.as("oanh")
	confidential, err := reader.Case(t.Context(), in.want.Cases["confidential"])
	must(t, err)

	private, err := store.PrivateOf(t.Context(), in.store, confidential.District, uuid.MustParse(confidential.ID))
	must(t, err)
	equal(t, "in the index", slices.ContainsFunc(private, record.RevealsValue), false)

	found, err := reader.Cases(t.Context(), view.Query{Text: confidential.Values.Text("accused")})
	must(t, err)
	equal(t, "the cases with the name of the accused", len(found.Cases), 1)
}
