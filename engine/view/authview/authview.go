// Package authview defines the data about access control that the web pages, the HTTP API and the command line display:
// API tokens, invitations to set a password, and the table of permissions.
//
// The types follow the conventions of package view. They are in a separate package so that code which displays them
// need not link package signin and its password dictionary. Their Go API may change in any release.
package authview

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// Tokens is a list of API tokens.
type Tokens struct {
	Tokens []Token `json:"tokens"` // the valid or suspended tokens that the caller may see, oldest first
}

// Token describes an API token. A program uses the token to act either as an officer or as a service, which is a
// program with its own name and permissions.
type Token struct {
	ID            string `json:"id"`             // identifies the token, for revoking it; it is not secret
	District      string `json:"district"`       // the ID of the district that issued the token
	DistrictTitle string `json:"district_title"` // the name of that district
	// Officer is the ID of the officer as whom the program acts. It is empty for a service.
	Officer string `json:"officer"`
	// Name is the name of the officer or the service. If an officer's name is unknown, Name is the officer's ID.
	Name   string    `json:"name"`
	Made   time.Time `json:"made"`             // when the token was created
	Until  time.Time `json:"until"`            // when the token expires
	Secret string    `json:"secret,omitempty"` // the bearer token itself; returned only when the token is created
	// IsSuspended reports that the token does not work at present, because the database was restored or relocated and
	// an administrator has not approved it yet.
	IsSuspended bool `json:"suspended,omitempty"`
	// Service describes what the program may do, if the token is for a service. It is omitted otherwise.
	Service *view.Service `json:"service,omitempty"`

	// Zone is the time zone in which times are shown as text.
	Zone calendar.Zone `json:"-"`
}

// Invitation is a secret link with which an officer sets their password.
type Invitation struct {
	District string    `json:"district"` // the ID of the officer's district
	Officer  string    `json:"officer"`  // the ID of the invited officer
	Until    time.Time `json:"until"`    // when the link expires
	Address  string    `json:"address"`  // the link to give to the officer; it contains a secret
	// NeedsFactor reports whether the officer must also set up an authenticator app. It serves motcua's own pages, and
	// may change in any release.
	NeedsFactor bool `json:"-"`
}

// Rights is the table of permissions. It has one row for each operation of the server, which says who may perform it.
type Rights struct {
	Rights []Right `json:"rights"`
}

// Right is one row of the table of permissions. It describes one operation, and says where an ordinary officer, the
// head of a unit, an auditor and an administrator may each perform it. Each of those four fields is one of:
//
//   - "none": nowhere.
//   - "own": on their own work and API tokens.
//   - "units": on the cases of their units.
//   - "district": throughout their district.
//   - "districts": only if they have that post in every district.
//   - "procedure": as far as the case's procedure allows.
//   - "everywhere": in any district.
type Right struct {
	Operation     string `json:"operation"`
	Title         string `json:"title"`
	Officer       string `json:"officer"`
	Head          string `json:"head"`
	Auditor       string `json:"auditor"`
	Administrator string `json:"administrator"`
}
