package behaviour

import (
	"encoding/json"
	"testing"

	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// The district and the id of a plan are the key of its item, and must not be repeated in the value.
func TestStoredJSONOfScheduledConfigChangeOmitsDistrictAndID(t *testing.T) {
	const stored = `{"at":"2026-03-03T00:00:00Z","by":"an","name":"ward.yaml","file":"YQ==","beside":{"vn":"Yg=="},"base":"Yw==",` +
		`"author":{"District":"ward","Officer":"an"},"rights":["ward"],"alone":true}`
	plan := districtconfig.Plan{District: "ward", ID: "2026-03-03-0a1b2c3d"}
	if err := json.Unmarshal([]byte(stored), &plan); err != nil {
		t.Fatal(err)
	}
	if got, err := json.Marshal(plan); err != nil || string(got) != stored {
		t.Errorf("got %s (%v), want %s", got, err, stored)
	}
}
