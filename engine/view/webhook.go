package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Webhooks is a list of webhooks.
type Webhooks struct {
	Webhooks []Webhook `json:"webhooks"` // those that the caller may see, the oldest of each district first
}

// Webhook is an address to which the entries of a ward's cases are posted.
type Webhook struct {
	ID            string    `json:"id"`               // names the webhook; it is no secret
	District      string    `json:"district"`         // the id of the district that added it
	DistrictTitle string    `json:"district_title"`   // the name of that district
	URL           string    `json:"url"`              // the address, with "…" in place of its query, which may be secret
	Procedures    []string  `json:"procedures"`       // the names of the procedures whose cases it gets; empty for all
	Added         time.Time `json:"added"`            // when it was added; it gets what was committed since
	Secret        string    `json:"secret,omitempty"` // the key of its signatures; given only once, when it is added
	Parked        int       `json:"parked"`           // how many cases wait, because one of their events was not accepted
	// Behind is how many entries there are from the oldest that is neither accepted nor parked. It lags by
	// about two seconds. If it stays above 0, the receiver is slow or no server runs. The entries of parked
	// cases are not counted, so watch both numbers.
	Behind int64 `json:"behind"`
	// Failure is that of the parked case which has waited longest; omitted if none is parked.
	Failure *Parked `json:"failure,omitempty"`
	// IsPartial reports that wards have merged since it was added. It gets only the cases of the districts
	// that it had before; add a new one for the whole ward.
	IsPartial bool `json:"partial,omitempty"`

	Zone calendar.Zone `json:"-"` // of local time
}
