package webhook

import (
	"time"

	"github.com/motcua/motcua/engine/view"
)

// EntryPost is the JSON body that is posted to a webhook for each journal entry.
type EntryPost struct {
	Type      string     `json:"type"`      // "case." followed by the kind of the entry, such as "case.moved"
	Timestamp time.Time  `json:"timestamp"` // the time of the entry
	Data      view.Event `json:"data"`      // the entry and its case, without personal data
}

// EpochPost is the JSON body that tells a webhook that a district's history was rolled back, by a restore or a
// failover. Each rollback begins a new epoch. This post arrives before any entry of the new epoch.
type EpochPost struct {
	Type      string        `json:"type"`      // always "district.epoch"
	Timestamp time.Time     `json:"timestamp"` // when the epoch began
	Data      view.NewEpoch `json:"data"`      // the district, and the last position in its log that survived
}
