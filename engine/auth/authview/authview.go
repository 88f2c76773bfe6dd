// Package authview defines the responses about access: API tokens, invitations and the table of rights.
//
// The types follow the conventions of package view. They have a package of their own so that code which shows them
// need not link package signin and its password dictionary. Their Go API may change in any release.
package authview

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// Tokens is a list of API tokens.
type Tokens struct {
	Tokens []Token `json:"tokens"` // the tokens that are valid or suspended and that the caller may see, the oldest first
}

// Token lets a program act as an officer, or as a service.
type Token struct {
	ID            string `json:"id"`             // identifies the token, for revoking it; it is not secret
	District      string `json:"district"`       // the id of the district that issued it
	DistrictTitle string `json:"district_title"` // the name of that district
	// Officer is the id of the officer as whom the program acts; empty for a service.
	Officer string `json:"officer"`
	// Name is the officer's name, or their id if it is unknown; or the service's name.
	Name   string    `json:"name"`
	Made   time.Time `json:"made"`             // when the token was created
	Until  time.Time `json:"until"`            // when it expires
	Secret string    `json:"secret,omitempty"` // the bearer token itself; given only once, when it is created
	// IsSuspended reports that the token does not work until an administrator approves the database,
	// which was restored or moved.
	IsSuspended bool `json:"suspended,omitempty"`
	// Service is what the program may do, if it is a service.
	Service *view.Service `json:"service,omitempty"`

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// Invitation lets an officer set a password.
type Invitation struct {
	District string    `json:"district"` // the id of the officer's district
	Officer  string    `json:"officer"`  // the id of the officer who is invited
	Until    time.Time `json:"until"`    // when the link expires
	Address  string    `json:"address"`  // the link to give to the officer; it contains a secret
}

// Rights is the table of permissions, with one row per operation of the server.
type Rights struct {
	Rights []Right `json:"rights"`
}

// Right gives the reach of an operation for each kind of post: "none", "own", "units",
// "district", "districts", "procedure" (the case's procedure decides) or "everywhere".
type Right struct {
	Operation     string `json:"operation"`
	Title         string `json:"title"`
	Officer       string `json:"officer"`
	Head          string `json:"head"`
	Auditor       string `json:"auditor"`
	Administrator string `json:"administrator"`
}
