package view

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
)

// Identity identifies the caller, as in Identity{District: "borough", Officer: "alice"}. The engine trusts it, so it
// must come from a sign-in, such as that of package signin. The zero Identity may do nothing.
//
// The caller may also be a [Service], such as a portal. Each of its entries names the service, whose Name must
// therefore be neither empty nor personal, and whom it acts for:
//
//   - For Officer it opens, moves, lists and reads the cases of District as that officer may. Acting for a head or a
//     head's substitute, or as a second person (not_by), needs ForHeads. Second factors and the separation of duties
//     then rest on the service's own sign-in, so you must trust it as you would an identity provider.
//   - Without an officer, it is a worker for its Tasks in that district, as the actor "program": it lists them with
//     Query.Task, and makes their moves. It sees only the cases that have come to one of them, and reads their
//     personal values only while they wait there, and never for a payment.
//   - For an applicant it uses no Identity, but the client of package applicant.
//
// A service sees only the cases of its Procedures, with the requests that they send to other offices, and no
// confidential case. It never audits or administers, whoever its officer is, and gets no report and no feed. Unless it
// covers a province, it has no rights once another district continues its own, because nobody authorised it there.
type Identity struct {
	// District is the id of the district to which the caller belongs.
	District string
	// Officer is the id in the district's register.
	Officer string
	// Channel is the entry point, such as auth.SignedIn, and is recorded with each command. A program that embeds the
	// engine leaves it empty.
	Channel journal.Channel
	// Service is the calling program, or nil. It must not be changed afterwards.
	Service *Service `json:",omitempty"`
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
	// District is where it acts for applicants if Province is empty. With neither, it does so in every district. The
	// field is not stored or sent, because a token's service gets the district of the token.
	District string `json:"-"`
}

// Serves reports whether the service acts for applicants in a district, which belongs to a province or to none ("").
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

// Offers reports whether the service's applicants may open and see the cases of a procedure.
func (s *Service) Offers(name string, isConfidential bool) bool {
	isListed := len(s.Procedures) == 0 || slices.Contains(s.Procedures, name)
	return s.ForApplicants && isListed && !isConfidential
}

// Describe says in a phrase what the service may do.
func (s *Service) Describe(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}

	var actsFor []string
	// The right to act for heads includes that to act for officers.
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
		phrase += p.Tr("; in the whole province «%s»", s.Province)
	}
	return phrase
}
