package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Webhooks is a list of webhooks.
type Webhooks struct {
	Webhooks []Webhook `json:"webhooks"` // the webhooks that the caller may see, the oldest of each district first
	// Dropped is how many undelivered events were discarded when a webhook was removed. Other responses omit it.
	Dropped *int `json:"dropped,omitempty"`
}

// Webhook is an address to which the entries of a district's cases are posted.
type Webhook struct {
	ID            string    `json:"id"`               // identifies the webhook; it is not secret
	District      string    `json:"district"`         // the id of the district that added it
	DistrictTitle string    `json:"district_title"`   // the name of that district
	URL           string    `json:"url"`              // the address, with "…" in place of its query, which may be secret
	Procedures    []string  `json:"procedures"`       // the names of the procedures whose cases it gets; empty for all
	Added         time.Time `json:"added"`            // when it was added; it gets the entries committed since then
	Secret        string    `json:"secret,omitempty"` // the key of its signatures; given only once, when it is made
	Parked        int       `json:"parked"`           // how many cases wait, because the receiver has failed
	Rejected      int       `json:"rejected"`         // how many cases have an event that the receiver has permanently rejected
	// IsSuspended reports that nothing is posted, because the person who added or last changed it is no longer an
	// administrator. Its events are kept. Change it to take it over.
	IsSuspended bool `json:"suspended,omitempty"`
	// Behind is how many entries there are from the oldest that is neither accepted nor parked. It lags by about two
	// seconds. If it stays above 0, the receiver is slow or no server runs. The entries of parked cases are not counted,
	// so monitor both numbers.
	Behind int64 `json:"behind"`
	// Failure is the last failure of the parked case that has waited longest; omitted if none is parked.
	Failure *Parked `json:"failure,omitempty"`
	// Rejection is the oldest of the events that were permanently rejected; omitted if there is none.
	Rejection *Parked `json:"rejection,omitempty"`
	// IsPartial reports that districts have merged since it was added. It gets only the cases of the districts that it had
	// before; add a new one for the whole district.
	IsPartial bool `json:"partial,omitempty"`

	Zone calendar.Zone `json:"-"` // of local time
}
