package view

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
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
	Service *Service `json:"service,omitempty"`

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// Service is a program with users of its own, and what it may do in a district.
type Service struct {
	// Name is recorded in its entries: up to 40 lower-case letters, digits and hyphens.
	Name string `json:"name"`
	// Procedures names the procedures whose cases it deals with. A service that acts only for applicants may omit them,
	// and then deals with all that are not confidential.
	Procedures  []string `json:"procedures,omitempty"`
	Tasks       []string `json:"tasks,omitempty"`        // the names of the tasks that it does
	ForOfficers bool     `json:"for_officers,omitempty"` // whether it may act for officers who head no unit
	// ForHeads reports whether it may also act for heads, and as a second person; only the operator grants this.
	ForHeads      bool `json:"for_heads,omitempty"`
	ForApplicants bool `json:"for_applicants,omitempty"` // whether it may act for applicants
	// Province is set if it acts for applicants in every district of that province; only the operator grants this.
	Province string `json:"province,omitempty"`
	// District is not stored or sent, because it is that of the token.
	District string `json:"-"`
}

// Describe says in a phrase what the service may do.
func (s *Service) Describe(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}

	var actsFor []string
	// The right to act for heads includes that to act for officers.
	if s.ForOfficers || s.ForHeads {
		actsFor = append(actsFor, p.Say("officers"))
	}
	if s.ForHeads {
		actsFor = append(actsFor, p.Say("heads"))
	}
	if s.ForApplicants {
		actsFor = append(actsFor, p.Say("applicants"))
	}

	phrase := p.Say("procedures ") + strings.Join(s.Procedures, ", ")
	if len(s.Procedures) == 0 {
		phrase = p.Say("all procedures that are not confidential")
	}
	if len(actsFor) > 0 {
		phrase += p.Say("; acts for ") + strings.Join(actsFor, ", ")
	}
	if len(s.Tasks) > 0 {
		phrase += p.Say("; tasks ") + strings.Join(s.Tasks, ", ")
	}
	if s.Province != "" {
		phrase += p.Say("; in the whole province «%s»", s.Province)
	}
	return phrase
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
