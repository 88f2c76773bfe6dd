package view

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Identity says who is calling the engine, as in Identity{District: "borough", Officer: "alice"}. The engine does not
// authenticate an Identity, so it must come from a sign-in, such as that of package signin. The zero Identity has no
// permissions.
//
// The caller can also be a [Service], a program such as a portal. Each journal entry that a service causes records the
// service's name and the person for whom it acted. The name must therefore not be empty, and must not contain personal
// data. A service acts in one of three ways:
//
//   - If Officer is set, the service works on the cases of District with that officer's permissions. It needs
//     [Service.ForHeads] to act for a unit's head or the head's substitute, or to make a transition that requires a
//     second person. The engine relies on the service's own sign-in for two-factor authentication and the separation of
//     duties. Trust the service as you would an identity provider.
//   - If Officer is empty, the service is a worker that does the automated steps in [Service.Tasks]. It finds its work
//     with [Query.Task], and makes the transitions of those steps as the actor "program". It sees only the cases that
//     have reached one of its tasks. It can read a case's personal data only while the case waits for the task, and
//     never if the task is a payment.
//   - To act for an applicant, the service uses the client of package applicant instead of an Identity.
//
// A service sees only the cases of [Service.Procedures], and the child cases that they send to other offices. It never
// sees a confidential case. It cannot audit, administer, or read reports or the event feed, even if its officer can.
//
// If a service's district is merged into another, the service loses its permissions, because nobody authorised it in
// the new district. A service that was authorised for the whole province keeps them.
type Identity struct {
	// District is the id of the district to which the caller belongs.
	District string
	// Officer is the officer's id in the district's configuration.
	Officer string
	// Channel says how the caller reached the engine, such as auth.SignedIn, and is recorded with each command. A
	// program that embeds the engine leaves Channel empty.
	Channel Channel
	// Service is the calling program, or nil if the officer is calling directly. Do not modify the Service once the
	// Identity is in use.
	Service *Service `json:",omitempty"`
}

// Service describes an external program that calls the engine, such as a portal with its own users, and lists what the
// program may do in a district.
type Service struct {
	// Name is recorded in the journal entries that the service causes. It has up to 40 lower-case letters, digits and
	// hyphens.
	Name string `json:"name"`
	// Procedures lists the procedures whose cases the service may access. A service that acts only for applicants may
	// omit the list, and then gets every procedure that is not confidential.
	Procedures []string `json:"procedures,omitempty"`
	Tasks      []string `json:"tasks,omitempty"` // the automated tasks that the service may do
	// ForOfficers reports whether the service may act for officers who are not the head of a unit.
	ForOfficers bool `json:"for_officers,omitempty"`
	// ForHeads reports whether the service may also act for the heads of units, and make transitions that require a
	// second person. Only the operator can grant this.
	ForHeads      bool `json:"for_heads,omitempty"`
	ForApplicants bool `json:"for_applicants,omitempty"` // whether the service may act for applicants
	// Province, if set, lets the service act for applicants in every district of that province. Only the operator can
	// grant this.
	Province string `json:"province,omitempty"`
	// District limits the service to the applicants of one district, unless Province is set. If both are empty, the
	// service may act for applicants in every district. District is not encoded in JSON, because it is taken from the
	// API token that the service presents.
	District string `json:"-"`
}

// Serves reports whether the service may act for applicants in the given district. province is the district's province,
// or "" if it has none.
func (s *Service) Serves(district, province string) bool {
	switch {
	case !s.ForApplicants:
		return false
	case s.Province != "":
		return province == s.Province
	default:
		return s.District == "" || district == s.District
	}
}

// Offers reports whether applicants may open and view cases of the named procedure through this service. If
// isConfidential is true, the result is always false.
func (s *Service) Offers(name string, isConfidential bool) bool {
	isListed := len(s.Procedures) == 0 || slices.Contains(s.Procedures, name)
	return s.ForApplicants && isListed && !isConfidential
}

// Describe summarises the service's permissions in lang, for display. An example is "procedures birth-registration;
// acts for officers, applicants".
//
// Describe serves motcua's own pages, and may change in any release.
func (s *Service) Describe(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}

	var actsFor []string
	// ForHeads implies ForOfficers.
	if s.ForOfficers || s.ForHeads {
		actsFor = append(actsFor, p.Tr("officers"))
	}
	if s.ForHeads {
		actsFor = append(actsFor, p.Tr("heads"))
	}
	if s.ForApplicants {
		actsFor = append(actsFor, p.Tr("applicants"))
	}

	phrase := p.Tr("procedures ") + strings.Join(s.Procedures, ", ")
	if len(s.Procedures) == 0 {
		phrase = p.Tr("all procedures that are not confidential")
	}
	if len(actsFor) > 0 {
		phrase += p.Tr("; acts for ") + strings.Join(actsFor, ", ")
	}
	if len(s.Tasks) > 0 {
		phrase += p.Tr("; tasks ") + strings.Join(s.Tasks, ", ")
	}
	if s.Province != "" {
		phrase += p.Tr("; in the whole province “%s”", s.Province)
	}
	return phrase
}
