package auth

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
)

// Identity identifies the caller: an officer of a district, or a [Service] with or without one. The engine trusts
// it, so it must come from a sign-in, such as that of package signin. The zero Identity may do nothing.
type Identity struct {
	// District is the id of the district to which the caller belongs.
	District string
	// Officer is the id in the district's register.
	Officer string
	// Channel is recorded with each command. A program that embeds the engine leaves it empty.
	Channel Channel
	// Service is the calling program, or nil. It must not be changed afterwards.
	Service *Service `json:",omitempty"`
}

// Service is a program with users of its own, such as a portal. It acts for one of these at a time, and each of its
// entries names both:
//
//   - For Identity.Officer it opens, moves, lists and reads the cases of Identity.District as that officer may.
//   - Without an officer, it is a worker for its Tasks in that district, as the actor "program": it lists them with
//     Query.Task, and makes their moves. It sees only the cases that have come to one of them, and reads their
//     personal values only while they wait there, and never for a payment.
//   - For an applicant it uses no Identity, but the client of package applicant.
//
// A service cannot see confidential cases or those of other procedures. It never audits or administers, whoever its
// officer is, and gets no report and no feed. Unless it covers a province, it has no rights once another district
// continues its own, because nobody authorised it to act there.
type Service struct {
	// Name is journalled with its commands, so it must not be personal. It must not be empty.
	Name string
	// Procedures names the procedures whose cases the service may access. A name also covers the requests that such
	// cases send to other offices. Empty means none, except for applicants, who may then use every procedure that is
	// not confidential.
	Procedures []string
	// Tasks are the names of the tasks that it does.
	Tasks []string
	// ForOfficers lets it act for the officers who work on cases, but not for heads or their substitutes.
	ForOfficers bool
	// ForHeads lets it also act for the heads of units and their substitutes, and make the moves that
	// need a second person (not_by). Second factors and the separation of duties then rest on its own
	// sign-in, so give it only to a program that you trust as you would an identity provider.
	ForHeads bool
	// ForApplicants lets it act for applicants.
	ForApplicants bool
	// Province, or else District, says where it acts for applicants. With neither it does so in every district. The
	// service of a token always has one of them.
	Province, District string
}

// PublicPages is the name of the service as which the server's own public pages act. No token can take it, because the
// name of a token's service has no dot. This service opens cases only in the districts that set apply_online.
const PublicPages = "motcua.public"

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

// Channel is the entry point through which a command came. It is a string: one of the constants below, or empty.
type Channel = casefile.Channel

// The values of Identity.Channel.
const (
	SignedIn    = casefile.ChannelSignIn      // a person, at a page of the server
	WithToken   = casefile.ChannelToken       // a program, on behalf of a person
	CommandLine = casefile.ChannelCommandLine // anybody who can open the database
)
