package webhook

import (
	"time"

	"github.com/motcua/motcua/engine/view"
)

// EntryPost is the body that a webhook receives for a journal entry.
type EntryPost struct {
	Type      string     `json:"type"`      // "case." followed by the kind of the entry, such as "case.moved"
	Timestamp time.Time  `json:"timestamp"` // the time of the entry
	Data      view.Event `json:"data"`      // the entry and its case, without personal values
}

// EpochPost is the body that a webhook receives after a restore or a failover, before any newer entry.
type EpochPost struct {
	Type      string        `json:"type"`      // always "district.epoch"
	Timestamp time.Time     `json:"timestamp"` // when the epoch began
	Data      view.NewEpoch `json:"data"`      // the district, and the last position of its log that has survived
}
